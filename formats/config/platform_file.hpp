#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/text/source.hpp"
#include "base/yaml/diagnostics.hpp"
#include "core/model/platform.hpp"
#include "core/result.hpp"
#include "formats/fields/platform_limits.hpp"

namespace nexa::formats {

/// Who owns a group that names no owner, and where it stands if it names no site.
inline constexpr std::string_view default_owner = "site";
/// What the owners of a group of several are called by, if it names no owner.
inline constexpr std::string_view default_owners = "owner";
inline constexpr std::string_view default_site = "main";

/// True for the short form `cores:N`.
bool is_short_platform(std::string_view text);

/// `cores:100`: one group "node" of single-core nodes of the lowest tier, speed 1, whose memory is
/// not tracked. Errors: `invalid_argument`.
core::Result<core::Platform> parse_short_platform(std::string_view text,
                                                  std::span<const std::string> tiers);

/// A platform YAML, or the short form. `tiers` are the names of the catalogue, lowest first. All
/// errors go to `diagnostics`; the result repeats the first.
core::Result<core::Platform> load_platform(const std::string& file_or_short_form,
                                           std::span<const std::string> tiers,
                                           base::Diagnostics& diagnostics);

/// The same for text that is already in memory.
core::Result<core::Platform> decode_platform(const base::SourcePtr& source,
                                             std::span<const std::string> tiers,
                                             base::Diagnostics& diagnostics);

/// JSON Schema of a platform file.
std::string platform_json_schema();

/// Reference page of a platform file, in Markdown.
std::string platform_reference();

/// Those that a platform file defines, or else `otherwise`. Empty if its catalogue is invalid, for
/// which `load_platform` gives the errors.
std::vector<std::string> tiers_of_platform(const std::string& file,
                                           std::span<const std::string> otherwise);

}  // namespace nexa::formats
