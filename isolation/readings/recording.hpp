#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/result.hpp"
#include "isolation/readings/record_format.hpp"

namespace nexa::isolation::readings {

/// The directory of the `Recording` of a script's run.
inline std::string directory_beside(const std::string& script) {
  return script.substr(0, script.rfind('/')) + "/.nexapod-readings";
}

/// What the processes of one run have read.
struct Record {
  std::string streams;  ///< in the format of `replay_name`
  std::set<std::int64_t> process_ids;
};

/// Joins the chunks of each node. Damaged chunks are left out.
Record join_chunks(const std::vector<std::string>& nodes);

/// The directory with the preloaded library, and with the files that tell it what to do.
class Recording {
 public:
  /// `nodes` are Slurm's names of those of the run.
  Recording(std::string directory, std::vector<std::string> nodes)
      : directory_(std::move(directory)), nodes_(std::move(nodes)) {}

  /// `replayed` has the streams of an earlier run, or is empty. A write to a mapping on a full disk
  /// kills the program, unless this `reserves` the whole record. Errors: `io`.
  [[nodiscard]] core::Result<void> prepare(Mode mode, std::string_view replayed,
                                           bool reserves = true) const;
  [[nodiscard]] Record collect() const;

 private:
  std::string directory_;
  std::vector<std::string> nodes_;
};

/// A value of `LD_PRELOAD` with the library of that directory in place of that of any other.
inline std::string with_library(std::string list, const std::string& directory) {
  const std::string name = '/' + std::string(library_name);
  if (const std::size_t at = list.find(name); at != std::string::npos) {
    const std::size_t colon = list.rfind(':', at);
    const std::size_t begin = colon == std::string::npos ? 0 : colon;
    list.erase(begin, at + name.size() - begin);
  }
  return list + (list.empty() ? "" : ":") + directory + name;
}

}  // namespace nexa::isolation::readings
