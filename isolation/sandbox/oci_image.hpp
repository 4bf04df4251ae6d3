#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/result.hpp"

namespace nexa::isolation {

/// The files of a container image, and what its makers want programs in it to find.
struct OciImage {
  std::string root;  ///< folder of its files, with places for what each job gets of its own
  std::vector<std::pair<std::string, std::string>> environment;
  std::string directory{};  ///< in the store
  std::string checksum{};   ///< of this copy
};

/// The image of that name: `docker://NAME@sha256:DIGEST` of a registry, or
/// `oci:FOLDER@sha256:DIGEST` of an OCI image layout on this machine. The digest is that of the
/// manifest.
///
/// podman fetches and checks it, and keeps it among its own images; its files are copied to `store`
/// once and stay there. Several processes may ask at a time: one copies, the others wait. Nothing
/// of the image is run. `cancel_fd` ends the wait as soon as it can be read.
///
/// Errors: `unsupported` without podman; `corrupt` for a layout with another digest; `io`,
/// `not_found` with what podman said.
core::Result<OciImage> provide_image(const std::string& store, const std::string& name,
                                     int cancel_fd);

/// Hashes all files of the copy, which every replica on this machine uses. A damaged one is
/// unpacked again at its next use. Errors: `io` if it is damaged, or has been replaced since.
core::Result<void> verify_image(const OciImage& image);

/// The same for a directory of the store, without a change. True if it is no complete image.
[[nodiscard]] bool is_image_intact(const std::string& directory);

}  // namespace nexa::isolation
