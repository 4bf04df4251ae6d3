#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/os/text_source.hpp"
#include "core/result.hpp"

namespace nexa::formats {

struct ConfPair {
  std::string key;  ///< as written
  std::string value;
  core::SourcePos where;
  bool* was_read = nullptr;  ///< for callers that must know whether the pair had an effect

  void note_read() const {
    if (was_read != nullptr) *was_read = true;
  }
};
using ConfLine = std::vector<ConfPair>;

/// Splits `Key=value Key="a b"`; a comment is cut off. Errors: `corrupt` for a word without `=`.
core::Result<ConfLine> parse_conf_line(std::string_view text, const core::SourcePos& where);

/// The lines of a slurm.conf that are not empty, with continuations joined and `Include` followed.
/// An included file that does not exist under its absolute path is looked for beside the including
/// one, since the files are usually copies. `files` receives the paths of included files.
core::Result<std::vector<ConfLine>> read_conf_lines(base::TextSource text,
                                                    std::vector<std::string>& files);

}  // namespace nexa::formats
