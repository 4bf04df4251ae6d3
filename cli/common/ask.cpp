#include "cli/common/ask.hpp"

#include <csignal>

#include "base/text/words.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/stop_signals.hpp"

namespace nexa::cli {

int interrupted_exit_code() {
  return StopSignals::signal_received() == SIGTERM ? exit_terminated : exit_interrupted;
}

int report_call_error(const core::Error& error, const GlobalOptions& options) {
  const int code = report_error(error, options);
  return StopSignals::signal_received() != 0 ? interrupted_exit_code() : code;
}

int print_answer(const Question& question, const Answered& answer, const GlobalOptions& options) {
  if (auto complete = need(answer, question.needs); !complete) {
    return report_error(complete.error(), options);
  }
  base::print(options.json ? document_text(document_of(question.schema, answer))
                           : question.text(answer));
  return exit_done;
}

int ask_daemon(const DaemonChoice& daemon, const Question& question, const GlobalOptions& options) {
  auto link = connect_daemon(daemon, options);
  if (!link) return report_call_error(link.error(), options);
  const auto answer = link->client.call(question.call, question.with);
  if (!answer) return report_call_error(answer.error(), options);
  return print_answer(question, answer->result, options);
}

}  // namespace nexa::cli
