#include "cli/manual/help.hpp"

#include <fmt/format.h>
#include <array>
#include <memory>

#include "cli/manual/command_guesses.hpp"
#include "cli/manual/usage_errors.hpp"
#include "cli/sim/scenario_options.hpp"
#include "core/assert.hpp"

namespace nexa::cli {
namespace {

struct Audience {
  const char* heading;
  std::vector<const char*> commands;
};

std::array<Audience, 4> audiences() {
  return {{{"For researchers",
            {"check", "rehearse", "run", "submit", "queue", "explain", "wait", "cancel", "job",
             "result", "attest", "credit", "dispute", "dashboard"}},
           {"For contributors of machines", {"agent"}},
           {"For administrators",
            {"cluster", "doctor", "node", "token", "backup", "key", "ledger", "schema"}},
           {"For policy tuners", {"sim", "site", "tune", "policy", "replay"}}}};
}

/// Fits the list of commands on one screen, by leaving the options to `nexa help options`.
class RootFormatter final : public CLI::Formatter {
 public:
  std::string make_help(const CLI::App* root, std::string /*name*/,
                        CLI::AppFormatMode /*mode*/) const override {
    std::string text = root->get_description() +
                       "\nUsage: nexa [OPTIONS] COMMAND, or for details 'nexa help COMMAND' and "
                       "'nexa help options'";
    for (const Audience& audience : audiences()) {
      text += fmt::format("\n{}:\n", audience.heading);
      for (const char* name : audience.commands) {
        text += fmt::format("  {:<12}{}\n", name, root->get_subcommand(name)->get_description());
      }
    }
    return text + root->get_footer() + '\n';
  }
};

/// Every page of help says what is understood everywhere.
void mention_global_options(CLI::App& app) {
  for (CLI::App* sub : app.get_subcommands([](const CLI::App*) { return true; })) {
    const bool is_group = !sub->get_subcommands([](const CLI::App*) { return true; }).empty();
    if (!is_group) {
      if (CLI::Option* help = sub->get_help_ptr()) help->group("");
      sub->footer(
          "Global options: --help --json --quiet --verbose --color WHEN --parsable "
          "--no-header\n\n" +
          sub->get_footer());
    }
    mention_global_options(*sub);
  }
}

}  // namespace

void arrange_help(CLI::App& root) {
  std::size_t listed = 0;
  for (const Audience& audience : audiences()) listed += audience.commands.size();
  const auto visible =
      root.get_subcommands([](const CLI::App* sub) { return !sub->get_group().empty(); });
  NEXA_ASSERT(listed == visible.size(), "each command has an audience");
  mention_global_options(root);
  root.formatter(std::make_shared<RootFormatter>());
}

core::Result<std::string> help_text(const CLI::App& root, const std::vector<std::string>& words) {
  CLI::Formatter formatter;
  formatter.column_width(34);
  if (words == std::vector<std::string>{"options"})
    return formatter.make_group("Options of every command", false, root.get_options()).substr(1);
  if (words == std::vector<std::string>{"site-options"}) {
    const CLI::App* const run = root.get_subcommand("sim")->get_subcommand("run");
    const auto is_listed = [](const CLI::Option* one) { return one->get_group() == site_options; };
    return formatter.make_group(site_options, false, run->get_options(is_listed)).substr(1);
  }
  const auto command = find_command(root, words);
  if (!command) return command.error();
  const CLI::App* const parent = (*command)->get_parent();
  return (*command)->help(parent == nullptr ? "" : full_name(*parent));
}

}  // namespace nexa::cli
