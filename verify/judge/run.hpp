#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "isolation/readings/record_format.hpp"

namespace nexa::verify::judge {

using isolation::readings::hash_number;
using isolation::readings::hash_text;
using isolation::readings::Mode;

/// Positions in a list of runs. Experiments follow, and repeat the readings of the reference.
inline constexpr std::size_t subject = 0;
inline constexpr std::size_t reference = 1;
inline constexpr std::size_t voter = 2;  ///< the first of them, which has nodes of its own

struct RunFile {
  std::string kind = "missing";  ///< for a person: `a file`, `a link to 'x'` …
  std::string digest{};          ///< of a regular file
  std::string path{};            ///< where to read it; empty if the content is gone
  bool is_unknown = false;       ///< nothing is known of this version
};

/// One run of a job.
struct Run {
  Mode mode = Mode::record;
  std::vector<std::string> hosts{};
  std::set<std::int64_t> ids{};  ///< of its processes and its Slurm job, if they are known
  std::int64_t begin_s = 0;      ///< real Unix time; zero: not known
  std::int64_t end_s = 0;
  std::map<std::string, RunFile> files{};  ///< by name
  std::optional<std::string> log{};        ///< none: it is not compared
  int exit_status = 0;
  std::optional<std::string> errors{};  ///< the standard error, unless it is part of `log`
};

}  // namespace nexa::verify::judge
