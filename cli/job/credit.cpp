#include "cli/job/credit.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "base/text/rfc3339.hpp"
#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/common/table.hpp"

namespace nexa::cli {
namespace {

struct CreditArguments {
  DaemonChoice daemon;
  std::string account;
  std::string since;
  std::string amount;
};

std::string balance_text(const Answered& answer) {
  std::string text;
  for (const char* const name : {"account", "balance", "held", "available"}) {
    text += base::labelled_line(name, cell(answer, name));
  }
  for (const char* const name : {"debt", "restriction"}) {
    if (answer.contains(name)) text += base::labelled_line(name, cell(answer, name));
  }
  // A new user's account is opened by its first use.
  if (answer.contains("welcome") && cell(answer, "welcome") != base::to_text(core::Credits{}))
    text += base::labelled_line("welcome", cell(answer, "welcome") + ", added at first use");
  return text;
}

std::string statement_text(const Answered& answer, const GlobalOptions& options) {
  const Answered lines = rows_in(answer, "lines");
  const bool has_slurm_jobs = std::any_of(
      lines.begin(), lines.end(), [](const Answered& line) { return line.contains("slurm_job"); });
  std::vector<std::string> header{"TIME", "WHAT", "JOB", "AMOUNT", "BALANCE"};
  if (has_slurm_jobs) header.insert(header.end(), {"SLURM_JOB", "SECONDS"});
  Table table(std::move(header));
  for (const Answered& line : lines) {
    std::vector<std::string> row{time_cell(line, "time_us"), cell(line, "what"), cell(line, "job"),
                                 cell(line, "amount"), cell(line, "balance")};
    if (has_slurm_jobs) row.insert(row.end(), {cell(line, "slurm_job"), cell(line, "seconds")});
    table.add(std::move(row));
  }
  if (options.parsable) return table.text(options);
  std::string text = base::labelled_line("account", cell(answer, "account"));
  if (answer.contains("archived_until_us"))
    text += base::labelled_line("archived", "up to " + time_cell(answer, "archived_until_us"));
  text += base::labelled_line("opening", cell(answer, "opening")) + table.text(options);
  text += base::labelled_line("held", cell(answer, "held"));
  return text + base::labelled_line("closing", cell(answer, "closing"));
}

int show_balance(const CreditArguments& given, const GlobalOptions& options) {
  Answered with = Answered::object();
  if (!given.account.empty()) with["account"] = given.account;
  return ask_daemon(given.daemon,
                    {.call = "credit.balance",
                     .with = std::move(with),
                     .schema = "nexa.credit_balance/1",
                     .needs = {"balance"},
                     .text = balance_text},
                    options);
}

/// A time as RFC 3339 in UTC, or a length of time before `now_us`: `-6h`. Errors:
/// `invalid_argument`.
core::Result<std::int64_t> since_of(const std::string& text, std::int64_t now_us) {
  if (text.starts_with('-')) {
    const auto length = base::parse_duration(std::string_view(text).substr(1));
    if (!length) return length.error();
    return now_us - length->count();
  }
  if (const auto time = base::parse_utc(text)) return time->time_since_epoch().count();
  return core::make_error(core::ErrorCode::invalid_argument, "'" + text + "' is not a valid time",
                          "use a time such as 2026-11-30T12:00:00Z, or -6h for six hours ago");
}

int show_statement(const CreditArguments& given, const GlobalOptions& options) {
  auto link = connect_daemon(given.daemon, options);
  if (!link) return report_call_error(link.error(), options);
  Answered with = Answered::object();
  if (!given.account.empty()) with["account"] = given.account;
  if (!given.since.empty()) {
    const auto since = since_of(given.since, number_in(link->hello, "now_us").value_or(0));
    if (!since) return report_error(since.error(), options);
    with["since_us"] = *since;
  }
  const auto answer = link->client.call("credit.statement", std::move(with));
  if (!answer) return report_call_error(answer.error(), options);
  return print_answer({.call = "credit.statement",
                       .schema = "nexa.credit_statement/1",
                       .needs = {"lines"},
                       .text = [&](const Answered& got) { return statement_text(got, options); }},
                      answer->result, options);
}

/// `call` is `credit.grant` or `credit.transfer`, `to` the name of the member that says to whom.
int move_credits(const CreditArguments& given, const char* call, const char* to, const char* schema,
                 const GlobalOptions& options) {
  const auto amount = base::parse_credits(given.amount);
  if (!amount) return report_error(amount.error(), options);
  const std::string text = base::to_text(*amount);
  const Question question{.call = call,
                          .with = Answered{{to, given.account}, {"amount", text}},
                          .schema = schema,
                          .needs = {},
                          .text = [&](const Answered& answer) {
                            if (answer.contains("unknown_holder")) {
                              base::print_note("warning", "opened an account for '" +
                                                              shown(given.account) +
                                                              "', a name that nexad did not know");
                            }
                            if (options.quiet) return std::string();
                            return fmt::format("{} credits to {}\n", text, shown(given.account));
                          }};
  return ask_daemon(given.daemon, question, options);
}

void add_balance_and_statement(CLI::App& credit, CommandContext& context) {
  const auto given = std::make_shared<CreditArguments>();
  CLI::App* balance = add_command(credit, "balance", "Show an account's balance and held credits",
                                  "Examples:\n"
                                  "  nexa credit balance\n"
                                  "  nexa credit balance --account alice --json");
  balance->add_option("--account", given->account, "Account (default: your own)")
      ->type_name("NAME");
  add_daemon_options(*balance, given->daemon);
  balance->callback(
      [given, &context] { context.exit_code = show_balance(*given, context.options); });

  CLI::App* statement = add_command(credit, "statement", "List an account's transfers",
                                    "Examples:\n"
                                    "  nexa credit statement\n"
                                    "  nexa credit statement --since=-7d --json");
  statement->add_option("--account", given->account, "Account (default: your own)")
      ->type_name("NAME");
  statement->add_option("--since", given->since, "Start time: relative, such as -6h, or in UTC")
      ->type_name("TIME");
  add_daemon_options(*statement, given->daemon);
  statement->callback(
      [given, &context] { context.exit_code = show_statement(*given, context.options); });
}

void add_grant_and_transfer(CLI::App& credit, CommandContext& context) {
  const auto given = std::make_shared<CreditArguments>();
  CLI::App* grant = add_command(credit, "grant", "Issue new credits to a user",
                                "For administrators.\n\n"
                                "Examples:\n"
                                "  nexa credit grant alice 100\n"
                                "  nexa credit grant alice 0.5 --json");
  grant->add_option("user", given->account, "Recipient: a user, or org:NAME for a Slurm account")
      ->required()
      ->type_name("USER");
  grant->add_option("amount", given->amount, "Amount of credits")->required()->type_name("CREDITS");
  add_daemon_options(*grant, given->daemon);
  grant->callback([given, &context] {
    context.exit_code =
        move_credits(*given, "credit.grant", "user", "nexa.credit_grant/1", context.options);
  });

  CLI::App* transfer = add_command(credit, "transfer", "Transfer your credits to another user",
                                   "Examples:\n"
                                   "  nexa credit transfer bob 2.5\n"
                                   "  nexa credit transfer bob 2.5 --quiet");
  transfer->add_option("to", given->account, "Recipient")->required()->type_name("USER");
  transfer->add_option("amount", given->amount, "Amount of credits")
      ->required()
      ->type_name("CREDITS");
  add_daemon_options(*transfer, given->daemon);
  transfer->callback([given, &context] {
    context.exit_code =
        move_credits(*given, "credit.transfer", "to", "nexa.credit_transfer/1", context.options);
  });
}

}  // namespace

void add_credit_commands(CLI::App& root, CommandContext& context) {
  CLI::App* credit = root.add_subcommand("credit", "Show and transfer credits");
  credit->require_subcommand(1);
  credit->fallthrough();
  credit->footer(
      "Examples:\n"
      "  nexa credit balance\n"
      "  nexa credit transfer bob 2.5");
  add_balance_and_statement(*credit, context);
  add_grant_and_transfer(*credit, context);
}

}  // namespace nexa::cli
