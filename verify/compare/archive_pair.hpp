#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "verify/compare/scratch_file.hpp"

namespace nexa::verify::compare {

/// Limits against archive bombs. Nested archives use up the same allowance.
struct UnpackLimits {
  std::uint64_t members = 0;
  std::uint64_t read_bytes = 0;     ///< of unpacked data and names
  std::uint64_t scratch_bytes = 0;  ///< of the differing members, which are written to disk

  /// The limits for two archives of `bytes` together.
  static UnpackLimits for_archives(std::uint64_t bytes);
};

/// A member in which two archives differ.
struct DifferingMember {
  std::string name;
  /// The kind of the member in each archive; `missing` where there is none.
  std::string kind_a, kind_b;
  /// Its data in each archive, if the kinds are equal.
  std::optional<ScratchFile> a, b;
};

/// The members that differ between two archives, by name; their order does not matter. Reads each
/// archive once for digests, and once more to extract what differs to files in `scratch`, which are
/// not named after the members. Errors: `limit_exceeded`; those of `read_archive_members`.
core::Result<std::vector<DifferingMember>> differing_members(const std::string& a,
                                                             const std::string& b,
                                                             const std::string& scratch,
                                                             UnpackLimits& limits);

}  // namespace nexa::verify::compare
