#include "cli/manual/manual.hpp"

#include <fmt/format.h>

#include <array>
#include <map>
#include <memory>
#include <string>

#include "base/os/atomic_file.hpp"
#include "base/os/posix_file.hpp"
#include "base/text/man_page.hpp"
#include "base/text/words.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/manual/command_reference.hpp"
#include "cli/manual/completion.hpp"
#include "core/build_info.hpp"
#include "formats/config/cluster_file.hpp"
#include "formats/config/node_link_file.hpp"
#include "formats/config/platform_file.hpp"
#include "formats/config/scenario_file.hpp"
#include "formats/config/study_file.hpp"
#include "formats/config/tier_file.hpp"
#include "formats/job/job_file.hpp"

namespace nexa::cli {
namespace {

struct FileKind {
  const char* name;
  const char* summary;
  std::string (*reference)();
};

constexpr std::array<FileKind, 7> file_kinds{{
    {"nexapod-job", "job file for nexa run and nexa submit", formats::job_reference},
    {"nexapod-cluster", "configuration of nexad", formats::cluster_reference},
    {"nexapod-node", "configuration of a Slurm node", formats::node_link_reference},
    {"nexapod-tiers", "catalogue of hardware tiers", formats::tiers_reference},
    {"nexapod-scenario", "scenario for nexa sim run", formats::scenario_reference},
    {"nexapod-platform", "nodes of a simulation", formats::platform_reference},
    {"nexapod-study", "study for nexa tune", formats::study_reference},
}};

using PagesByPath = std::map<std::string, std::string>;

void add_command_pages(const base::CommandDoc& command, const std::string& see_also,
                       PagesByPath& pages) {
  pages["man1/" + base::man_page_name(command) + ".1"] =
      base::command_man_page(command, 1, core::build_version(), see_also);
  for (const base::CommandDoc& sub : command.commands) {
    add_command_pages(sub, base::man_page_name(command) + "(1)", pages);
  }
}

core::Result<void> write_manual(const CLI::App& root, const std::string& folder) {
  PagesByPath pages;
  std::string see_also;
  for (const FileKind& kind : file_kinds) {
    pages[fmt::format("man5/{}.5", kind.name)] =
        base::file_man_page(kind.name, kind.summary, kind.reference(), core::build_version());
    see_also += fmt::format("{}(5), ", kind.name);
  }
  add_command_pages(base::describe_command(root, "nexa"), see_also + "nexad(8)", pages);
  for (const auto& [name, page] : pages) {
    const std::string path = fmt::format("{}/{}", folder, name);
    if (auto made = base::make_folder_of(path); !made) return made;
    if (auto written = base::write_file(path, page); !written) return written;
  }
  return {};
}

}  // namespace

void add_manual_commands(CLI::App& root, CommandContext& context) {
  const auto word = std::make_shared<std::string>();
  CLI::App* completion = add_command(root, "completion", "Print a completion script for a shell",
                                     "The packages install both scripts.\n\n"
                                     "Examples:\n"
                                     "  nexa completion bash >> ~/.bash_completion\n"
                                     "  nexa completion zsh > ~/.zfunc/_nexa");
  completion->group("");  // `nexa --help` must fit on a screen
  completion->add_option("shell", *word, "The shell")
      ->check(CLI::IsMember({"bash", "zsh"}))
      ->type_name("SHELL")
      ->required();
  completion->callback([word, &root] {
    const base::CommandDoc nexa = base::describe_command(root, "nexa");
    base::print(*word == "bash" ? bash_completion(nexa) : zsh_completion(nexa));
  });
  CLI::App* manual = root.add_subcommand("manual", "Write the manual pages")->group("");
  manual->add_option("directory", *word)->required();
  manual->callback([word, &root, &context] {
    const auto done = write_manual(root, *word);
    if (!done) context.exit_code = report_error(done.error(), context.options);
  });
  root.add_subcommand("reference", "Print docs/reference/cli.md")->group("")->callback([&root] {
    base::print(command_reference(base::describe_command(root, "nexa")));
  });
}

}  // namespace nexa::cli
