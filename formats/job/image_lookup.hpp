#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/result.hpp"

namespace nexa::formats {

/// What a registry says of an image.
struct PinnedImage {
  std::string image;                 ///< `docker://NAME@sha256:DIGEST`
  std::vector<std::string> command;  ///< its entry point and command, in its working directory
};

/// Takes `docker://NAME`, with a tag or a digest.
using ImageLookup = std::function<core::Result<PinnedImage>(const std::string& image)>;

/// Asks skopeo, which follows the machine's containers-registries.conf. `is_anonymous`: without the
/// credentials of this process. Errors: `unsupported` without skopeo; `invalid_argument`;
/// `not_found`.
core::Result<PinnedImage> look_up_image(const std::string& image, bool is_anonymous);

/// The `HOST` or `HOST:PORT` that an image names; empty for a short name.
std::string registry_of(const std::string& image);
/// Whether that host is this machine or has an address in a private network.
bool is_private_registry(const std::string& registry);

}  // namespace nexa::formats
