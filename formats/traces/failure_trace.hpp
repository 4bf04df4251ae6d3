#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "base/os/byte_source.hpp"
#include "core/model/availability.hpp"
#include "core/result.hpp"

namespace nexa::formats {

/// What names and dates in a list of outages refer to.
struct OutageContext {
  std::map<std::string, std::uint32_t, std::less<>> nodes;  ///< of the platform, by name
  std::int64_t origin_s = 0;                                ///< the first submission
};

/// Reads recorded failures of nodes, in any form that `open_text` reads:
///
/// - A table with the columns `node`, `down_s` and `up_s`, in seconds since the first submission.
///   Nodes may have names, and times may be dates, as in `sacctmgr show event` (`NodeName`,
///   `TimeStart`, `TimeEnd`, `State`).
/// - LANL's public release LA-UR-05-7318, whose second line begins `System,machine type,nodes`:
///   outages of 22 systems from 1996 to 2005 with local times of the minute. One system is read;
///   zero means the one that the file names first. The nodes that failed are numbered from 0 in
///   the order of their numbers, and those of column `nodes` that never failed come last.
///   Times count from the first outage.
///
/// Outages of one node are joined by `Outage::join`. Errors name file and line: `not_found` and
/// `io` of the file, `corrupt` for what is not of the form or ends before it starts, `not_found`
/// for a system that the file does not have.
core::Result<core::FailureTrace> read_failures(const std::string& path, std::uint32_t system,
                                               const OutageContext& context = {});

/// The same from bytes.
core::Result<core::FailureTrace> read_failures(std::unique_ptr<base::ByteSource> source,
                                               std::uint32_t system,
                                               const OutageContext& context = {});

}  // namespace nexa::formats
