#include "cli/agent/agent_commands.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <memory>
#include <thread>

#include "base/net/tls.hpp"
#include "base/os/portable.hpp"
#include "base/os/read_file.hpp"
#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "base/yaml/codec.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/machine_nodes.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/sim/scenario_options.hpp"
#include "worker/agent/agent_resources.hpp"
#include "worker/child_main.hpp"

namespace nexa::cli {
namespace {

using core::Result;
using AgentChange = std::function<Result<void>(worker::AgentConfig&)>;

core::Error beyond_machine(const std::string& asked, const std::string& there) {
  return core::make_error(core::ErrorCode::invalid_argument,
                          fmt::format("cannot offer {}: this machine has {}", asked, there));
}

/// A running agent notices the change by itself.
int change_agent(const std::string& state, const AgentChange& change,
                 const GlobalOptions& options) {
  const worker::AgentHome home = agent_home(state);
  const auto reported = [&] { return base::read_file(home.status_file(), 1 << 20).value_or(""); };
  const std::string before = reported();
  base::FileDescriptor turn = home.lock_settings();
  auto config = home.load();
  Result<void> done = config ? change(*config) : config.error();
  if (done) done = home.save(*config);
  turn.reset(-1);
  if (!done) return report_error(done.error(), options);
  if (options.quiet && !options.json) return exit_done;
  if (!options.json && home.lock()) {
    base::print_note("note", "the agent is stopped; the cluster learns of this when it runs again");
  }
  // A running agent reports its new state after its next heartbeat.
  for (int look = 0; look < 40 && !home.lock() && reported() == before; ++look)
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  return show_agent(home, false, options);
}

Result<void> apply_server(worker::AgentConfig& config) {
  const protocol::ApiServer& given = server_options();
  if (!given.token.empty()) {
    return core::make_error(core::ErrorCode::invalid_argument,
                            "an agent signs with its key, and needs no token",
                            "to join another cluster, run 'nexa agent join'");
  }
  if (!given.url.empty()) {
    const auto servers = base::parse_server_urls(given.url);
    if (!servers) return servers.error();
    config.server = base::to_text(*servers);
  }
  if (given.fingerprint.empty()) return {};
  config.fingerprint = protocol::pin_of(given);
  return config.fingerprint.empty() ? Result<void>() : base::check_fingerprint(config.fingerprint);
}

Result<void> apply_idle_rule(const AgentArguments& given, worker::IdleRule& rule) {
  if (given.when_idle == "off") {
    rule.after = {};
  } else if (!given.when_idle.empty()) {
    const auto after = base::parse_duration(given.when_idle);
    if (!after || *after < core::seconds(1) || *after > core::seconds(86'400)) {
      return core::make_error(core::ErrorCode::invalid_argument,
                              "--when-idle must be a time from 1s to 24h, such as 5m; or off");
    }
    rule.after = *after;
  }
  if (given.idle_load.empty()) return {};
  const auto load = base::parse_decimal(given.idle_load, 3);
  if (!load || *load < 1 || *load > 4'096'000) {
    return core::make_error(core::ErrorCode::invalid_argument,
                            "--idle-load must be a number of cores from 0.001 to 4096");
  }
  if (rule.after == core::Duration{}) {
    return core::make_error(core::ErrorCode::invalid_argument, "--idle-load needs --when-idle");
  }
  rule.load_millicores = static_cast<std::uint32_t>(*load);
  return {};
}

void add_limit_options(CLI::App& command, AgentArguments& given) {
  command.add_option("--cores", given.cores, "Cores to offer")
      ->check(whole_number(1, 4096))
      ->type_name("N");
  command.add_option("--memory", given.memory, "Memory to offer, such as 8G")->type_name("SIZE");
  command.add_option("--disk", given.disk, "Disk space to offer, or auto: half of what is free")
      ->type_name("SIZE");
  command.add_option("--hours", given.hours, "When to take work: always, or such as 22:00-06:00")
      ->type_name("HOURS");
  command
      .add_option("--when-idle", given.when_idle,
                  "Take work only after so long without use, such as 5m; or off")
      ->type_name("TIME");
  command.add_option("--idle-load", given.idle_load, "Busy cores that count as use (default: 0.5)")
      ->type_name("CORES");
  command
      .add_option("--host-class", given.host_class,
                  "The host class to report, or auto to detect it")
      ->type_name("CLASS");
  command
      .add_option("--price", given.price,
                  "Your price per core hour of work; audits pay at most the job's cap")
      ->type_name("CREDITS");
  command.add_option("--stake", given.stake, "Your credits that a wrong result can cost")
      ->type_name("CREDITS");
  command
      .add_flag_function(
          "--listed,!--unlisted", [&given](std::int64_t count) { given.is_listed = count > 0; },
          "Show your name and earnings to others, or not")
      ->option_text(" ");
}

/// The agent takes from nexad each term that equals its `known_terms`, which can be out of date. So
/// a given term is made to differ from them, or a return to the known value would be lost.
void mark_given_terms(const AgentArguments& given, worker::AgentConfig& config) {
  if (!config.known_terms) return;
  const auto other_than = [](core::Credits amount) {
    return core::Credits::whole(amount.micro() == 0 ? 1 : 0);
  };
  if (!given.price.empty()) config.known_terms->price = other_than(config.offer.price);
  if (!given.stake.empty()) config.known_terms->stake = other_than(config.offer.stake);
  if (given.is_listed) config.known_terms->is_listed = !config.offer.is_listed;
}

void add_join_and_set(CLI::App& agent, const std::shared_ptr<AgentArguments>& given,
                      CommandContext& context) {
  CLI::App* join = add_command(
      agent, "join", "Register this machine with a cluster",
      "By default it offers half of the cores and memory, at any hour, at the cluster's rate.\n\n"
      "Examples:\n"
      "  nexa agent join https://nexa.example.org:7443 --token nexa_3f9a…\n"
      "  nexa agent join https://nexa.example.org:7443 --cores 4 --hours 22:00-06:00");
  join->add_option("url", given->url, "Address of nexad")->required()->type_name("URL");
  join->add_option("--token", server_options().token,
                   "Of scope 'node' (default: $NEXA_TOKEN); none for open enrolment")
      ->type_name("TOKEN");
  join->add_option("--fingerprint", server_options().fingerprint,
                   "Of nexad's certificate (default: the token's)")
      ->type_name("PIN");
  join->add_option("--name", given->name, "Node name (default: host name)")->type_name("NAME");
  join->add_option("--tier", given->tier, "Tier to claim (default: as measured)")
      ->type_name("NAME");
  add_limit_options(*join, *given);
  join->callback([given, &context] { context.exit_code = join_agent(*given, context); });

  CLI::App* set = add_command(
      agent, "set", "Change what this machine offers",
      "A running agent follows at once. Running replicas finish first.\n\n"
      "Examples:\n  nexa agent set --cores 2 --memory 4G\n  nexa agent set --hours always");
  add_limit_options(*set, *given);
  set->add_option("--server", server_options().url, "nexad's new address; with a standby, both")
      ->type_name("URL[,URL]");
  set->add_option("--fingerprint", server_options().fingerprint, "Of its new certificate, or none")
      ->type_name("PIN");
  set->callback([given, &context] {
    context.exit_code = change_agent(
        given->state,
        [&](worker::AgentConfig& config) {
          Result<void> applied = apply_server(config);
          if (applied) applied = apply_agent_limits(*given, config);
          if (applied) mark_given_terms(*given, config);
          return applied;
        },
        context.options);
  });
}

}  // namespace

worker::AgentHome agent_home(const std::string& given) {
  const auto variable = [](const char* name) {
    const char* const value = std::getenv(name);
    return std::string(value == nullptr ? "" : value);
  };
  std::string path = given.empty() ? variable("NEXA_AGENT_STATE") : given;
  const std::string base = variable("XDG_STATE_HOME");
  if (path.empty())
    path = (base.empty() ? variable("HOME") + "/.local/state" : base) + "/nexapod-agent";
  return {std::filesystem::absolute(path).string()};
}

Result<void> apply_agent_limits(const AgentArguments& given, worker::AgentConfig& config) {
  const core::Resources machine = machine_resources();
  protocol::AgentOffer& offer = config.offer;
  ++offer.revision;
  if (given.cores > machine.cores)
    return beyond_machine(fmt::format("{} cores", given.cores), std::to_string(machine.cores));
  if (given.cores != 0) offer.cores = given.cores;
  if (!given.memory.empty()) {
    const auto kib = base::parse_memory_kib(given.memory);
    if (!kib) return kib.error();
    if (*kib > machine.memory_kib) {
      return beyond_machine(base::memory_text(*kib),
                            fmt::format("{} MiB", machine.memory_kib >> 10U));
    }
    if (*kib < 1024)
      return core::make_error(core::ErrorCode::invalid_argument, "--memory must be at least 1M");
    offer.memory_kib = *kib;
  }
  if (!given.disk.empty()) {
    const auto kib =
        given.disk == "auto" ? Result<std::uint64_t>(0U) : base::parse_memory_kib(given.disk);
    if (!kib) return kib.error();
    if (*kib < 1024 && given.disk != "auto") {
      return core::make_error(core::ErrorCode::invalid_argument, "--disk must be at least 1M");
    }
    config.disk_kib = *kib;
  }
  for (const auto& [text, amount] :
       {std::pair(&given.price, &offer.price), {&given.stake, &offer.stake}}) {
    const auto credits = text->empty() ? *amount : base::parse_credits(*text);
    if (!credits) return credits.error();
    if (credits->micro() < 0 || *credits > core::Credits::whole(1'000'000'000)) {
      return core::make_error(core::ErrorCode::invalid_argument,
                              "'" + *text + "' is not between 0 and a billion credits");
    }
    *amount = *credits;
  }
  offer.is_listed = given.is_listed.value_or(offer.is_listed);
  if (!given.host_class.empty() && !base::is_host_class(given.host_class)) {
    return core::make_error(core::ErrorCode::invalid_argument,
                            "'" + given.host_class + "' is not a valid host class",
                            "use a name, or up to three such as x86-64-v3/amd/glibc-2.36");
  }
  if (!given.host_class.empty())
    config.host_class = given.host_class == "auto" ? "" : given.host_class;
  if (auto applied = apply_idle_rule(given, config.idle); !applied) return applied;
  if (!given.hours.empty()) config.hours = given.hours;
  const auto hours = worker::is_within_hours(config.hours, 0);
  return hours ? Result<void>() : hours.error();
}

Result<void> try_agent_sandbox(const worker::AgentHome& home) {
  worker::ForkServer forks(std::filesystem::read_symlink("/proc/self/exe").string());
  return worker::trial_of(home).run(forks);
}

std::optional<int> run_agent_helper(int argc, char** argv) {
  if (argc != 3 || argv[1] != worker::fork_server_mode) return std::nullopt;
  base::close_from(base::Subprocess::passed_as + 1);  // libcurl's sockets
  return worker::serve_forks(argc, argv, worker::run_child);
}

void add_agent_commands(CLI::App& root, CommandContext& context) {
  CLI::App* agent = add_command(root, "agent", "Contribute this machine to a cluster",
                                "Examples:\n  nexa agent join https://nexa.example.org:7443 "
                                "--token nexa_3f9a…\n  nexa agent run");
  agent->require_subcommand(1);
  const auto given = std::make_shared<AgentArguments>();
  add_join_and_set(*agent, given, context);

  struct RunArguments {
    std::string metrics_file;
    std::string fault = "none";
    bool as_metrics = false;
  };
  const auto more = std::make_shared<RunArguments>();
  CLI::App* run = add_command(*agent, "run", "Run replicas until interrupted",
                              "It needs no privileges, and makes only outbound connections.\n\n"
                              "Examples:\n  nexa agent run\n  nexa agent run --metrics-file "
                              "/var/lib/node_exporter/nexapod.prom");
  run->add_option("--metrics-file", more->metrics_file, "Keep Prometheus metrics in this file")
      ->type_name("FILE");
  // For demonstrations and tests.
  run->add_option("--misbehave", more->fault)
      ->check(CLI::IsMember({"lies", "flips", "colludes"}))
      ->group("");
  run->callback([given, more, &context] {
    context.exit_code =
        run_agent(agent_home(given->state), more->metrics_file, more->fault, context.options);
  });
  CLI::App* status = add_command(*agent, "status", "Show the agent's state, settings and earnings",
                                 "Examples:\n  nexa agent status\n  nexa agent status --metrics");
  status->add_flag("--metrics", more->as_metrics, "Print Prometheus metrics instead");
  status->callback([given, more, &context] {
    context.exit_code = show_agent(agent_home(given->state), more->as_metrics, context.options);
  });
  CLI::App* pause = add_command(*agent, "pause", "Take no new replicas",
                                "Running replicas finish. To stop them too, stop the agent.\n\n"
                                "Examples:\n  nexa agent pause\n  nexa agent pause --quiet");
  CLI::App* resume = add_command(*agent, "resume", "Take replicas again",
                                 "Examples:\n  nexa agent resume\n  nexa agent resume --quiet");
  for (CLI::App* command : {pause, resume}) {
    command->callback([given, pauses = command == pause, &context] {
      const auto change = [&](worker::AgentConfig& config) {
        config.paused = pauses;
        return Result<void>();
      };
      context.exit_code = change_agent(given->state, change, context.options);
    });
  }
  add_command(*agent, "leave", "Leave the cluster, and get the stake back",
              "It revokes the agent's key, and needs no token. Earnings and the stake go to your\n"
              "account, without a further command, once all rewards have vested.\n\n"
              "Examples:\n  nexa agent leave\n  nexa agent leave --json")
      ->callback([given, &context] {
        context.exit_code = leave_cluster(agent_home(given->state), context.options);
      });
  for (CLI::App* command : agent->get_subcommands([](const CLI::App*) { return true; })) {
    command
        ->add_option("--state", given->state, "Directory (default: ~/.local/state/nexapod-agent)")
        ->type_name("DIR");
  }
}

}  // namespace nexa::cli
