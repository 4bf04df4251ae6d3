#pragma once

#include <set>
#include <string>

#include "cli/common/answer.hpp"

namespace nexa::cli {

/// Notes on what the accepted tasks of one array or step wrote last to standard error. That line
/// may show a failure that the script has hidden.
class StderrNotes {
 public:
  /// `result` is a verdict or a listing. Empty for a line that was shown before, and after the note
  /// that says that there are too many to show.
  std::string note_on(const Answered& result);

 private:
  std::set<std::string> lines_;
};

}  // namespace nexa::cli
