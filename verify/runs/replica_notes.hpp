#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "verify/judge/lessons.hpp"

namespace nexa::verify::runs {

/// What the judge needs of a replica of `--nexa-redundancy`, besides its result.
struct ReplicaNotes {
  std::set<std::int64_t> ids;  ///< see `judge::Run`
  judge::Sources sources;
};

std::string to_bytes(const ReplicaNotes& notes);
/// Empty if they cannot be read, which only excuses less.
ReplicaNotes parse_replica_notes(std::string_view bytes);

}  // namespace nexa::verify::runs
