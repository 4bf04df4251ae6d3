#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/common/answer.hpp"
#include "cli/common/command.hpp"
#include "cli/common/daemon_link.hpp"

namespace nexa::cli {

/// A call of nexad whose answer a command prints.
struct Question {
  const char* call;
  Answered with = Answered::object();
  const char* schema;              ///< of the document with `--json`
  std::vector<const char*> needs;  ///< members without which there is nothing to print
  std::function<std::string(const Answered&)> text;
};

/// Connects, asks, prints, and gives the exit code.
int ask_daemon(const DaemonChoice& daemon, const Question& question, const GlobalOptions& options);

/// Prints an answer as a document, or as the text that `text` makes of it.
int print_answer(const Question& question, const Answered& answer, const GlobalOptions& options);

/// Prints the error; 130 or 143 where a signal is what ended the call.
int report_call_error(const core::Error& error, const GlobalOptions& options);

/// What a command exits with after SIGINT or SIGTERM.
int interrupted_exit_code();

}  // namespace nexa::cli
