#include "cli/job/token.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <memory>
#include <string>

#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/common/table.hpp"
#include "protocol/credentials.hpp"

namespace nexa::cli {
namespace {

struct TokenArguments {
  DaemonChoice daemon;
  std::string scope;
  std::string user;
  std::string label;
  std::string expires = "90d";
  std::string id;
};

int create_token(const TokenArguments& given, const GlobalOptions& options) {
  const bool is_for_ever = given.expires == "never";
  const auto lifetime = is_for_ever ? core::Duration{} : base::parse_duration(given.expires);
  if (!lifetime) return report_error(lifetime.error(), options);
  const std::int64_t seconds =
      std::max<std::int64_t>(std::chrono::ceil<std::chrono::seconds>(*lifetime).count(), 1);
  Answered with{
      {"scope", given.scope}, {"label", given.label}, {"expires_s", is_for_ever ? 0 : seconds}};
  if (!given.user.empty()) with["user"] = given.user;
  const auto text = [&](const Answered& token) {
    if (!options.quiet) {
      base::print_note("note",
                       fmt::format("token {} of {}, valid until {}; it is not shown again",
                                   cell(token, "id"), cell(token, "user"),
                                   is_for_ever ? "it is revoked" : time_cell(token, "expires_us")));
    }
    return cell(token, "token") + '\n';
  };
  return ask_daemon(given.daemon, {"token.create", with, "nexa.token/1", {"token"}, text}, options);
}

int list_tokens(const TokenArguments& given, const GlobalOptions& options) {
  const auto text = [&](const Answered& answer) {
    Table table({"ID", "USER", "SCOPE", "STATE", "EXPIRES", "LABEL"});
    for (const Answered& token : rows_in(answer, "tokens")) {
      table.add({cell(token, "id"), cell(token, "user"), cell(token, "scope"), cell(token, "state"),
                 time_cell(token, "expires_us"), cell(token, "label")});
    }
    return table.text(options);
  };
  return ask_daemon(given.daemon,
                    {"token.list", Answered::object(), "nexa.tokens/1", {"tokens"}, text}, options);
}

int revoke_token(const TokenArguments& given, const GlobalOptions& options) {
  const auto text = [&](const Answered& token) {
    return options.quiet ? "" : "token " + cell(token, "id") + ": revoked\n";
  };
  const auto whole = protocol::parse_token(given.id);
  return ask_daemon(
      given.daemon,
      {"token.revoke", {{"token", whole ? whole->id : given.id}}, "nexa.token/1", {"id"}, text},
      options);
}

}  // namespace

void add_token_commands(CLI::App& root, CommandContext& context) {
  CLI::App* token = add_command(root, "token", "Manage tokens for the HTTP API",
                                "Examples:\n  nexa token create --scope submit\n  nexa token list");
  token->require_subcommand(1);
  const auto given = std::make_shared<TokenArguments>();
  CLI::App* create =
      add_command(*token, "create", "Create a token and print it",
                  "Only administrators can use --user and the scopes node and admin.\n\n"
                  "Examples:\n"
                  "  nexa token create --scope submit --label laptop\n"
                  "  nexa token create --scope node --user alice --expires 7d");
  create->add_option("--scope", given->scope, "read, submit, node or admin")
      ->required()
      ->check(CLI::IsMember({"read", "submit", "node", "admin"}))
      ->option_text("SCOPE REQUIRED");
  create->add_option("--user", given->user, "Its holder, who needs no Unix account (default: you)")
      ->type_name("NAME");
  create->add_option("--expires", given->expires, "Lifetime, or 'never'")
      ->type_name("TIME")
      ->capture_default_str();
  create->add_option("--label", given->label, "A note for 'nexa token list'")->type_name("TEXT");
  create->callback(
      [given, &context] { context.exit_code = create_token(*given, context.options); });
  CLI::App* list = add_command(*token, "list", "List tokens",
                               "Examples:\n  nexa token list\n  nexa token list --json");
  list->callback([given, &context] { context.exit_code = list_tokens(*given, context.options); });
  CLI::App* revoke = add_command(
      *token, "revoke", "Revoke a token at once",
      "Agents that joined with it keep their keys; see 'nexa node revoke'.\n\n"
      "Examples:\n  nexa token revoke 3f9a1c0b77de\n  nexa token revoke 3f9a1c0b77de --json");
  revoke->add_option("id", given->id, "The token or its ID")->required()->type_name("ID");
  revoke->callback(
      [given, &context] { context.exit_code = revoke_token(*given, context.options); });
  for (CLI::App* command : {create, list, revoke})
    add_socket_option(*command, given->daemon.socket);
}

}  // namespace nexa::cli
