#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "core/time.hpp"

namespace nexa::base {

/// A program of this machine's administrator, that is trusted and needs no sandbox.
struct ProgramRun {
  std::vector<std::string> words;  ///< the first is looked for in PATH
  std::string folder;              ///< it works in; empty: this process's own
  core::Duration longest{};
  int cancel_fd = -1;  ///< the program is killed as soon as this can be read
  std::size_t most_output = std::size_t{1} << 20;
};

/// Runs it without an input and with this process's environment, and waits for its end: what it
/// printed, without the line break behind it. It is killed with all that it has started where it
/// is not waited for any more.
///
/// Errors: `not_found` if there is no such program; `limit_exceeded` after `longest`, or for more
/// than `most_output`; `io` with the last line that it said where it did not succeed, or where it
/// was cancelled.
core::Result<std::string> run_program(const ProgramRun& run);

/// Which folders of PATH count. Relative ones are for what a user has typed.
enum class PathFolders : bool { absolute, all };

/// Whether this is a regular file, or a link to one, that the user may execute.
bool is_program(const std::string& path);

/// The file of a program in these folders of PATH; empty if there is none.
std::string find_in_path(const std::string& name, PathFolders folders);

}  // namespace nexa::base
