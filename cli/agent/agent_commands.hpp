#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cli/common/command.hpp"
#include "cli/node/node_measure.hpp"
#include "worker/agent/agent_home.hpp"

namespace nexa::cli {

void add_agent_commands(CLI::App& root, CommandContext& context);
/// The exit status, if an agent has started this process for a sandbox.
std::optional<int> run_agent_helper(int argc, char** argv);

/// What `nexa agent join` and `nexa agent set` take. Empty: not given.
struct AgentArguments {
  std::string state;
  std::string url;
  std::string name;
  std::string tier;
  std::uint32_t cores = 0;
  std::string memory;
  std::string disk;
  std::string price;
  std::string stake;
  std::string hours;
  std::string when_idle;
  std::string idle_load;
  std::string host_class;
  std::optional<bool> is_listed;
  MeasureOptions measure;
};

/// `--state`, else $NEXA_AGENT_STATE, else below $XDG_STATE_HOME.
worker::AgentHome agent_home(const std::string& given);
/// Errors: `invalid_argument`, also for more than this machine has.
core::Result<void> apply_agent_limits(const AgentArguments& given, worker::AgentConfig& config);
/// Errors: `unsupported`, with the remedy.
core::Result<void> try_agent_sandbox(const worker::AgentHome& home);

int join_agent(const AgentArguments& given, CommandContext& context);
int leave_cluster(const worker::AgentHome& home, const GlobalOptions& options);
int run_agent(const worker::AgentHome& home, const std::string& metrics_file,
              const std::string& fault, const GlobalOptions& options);
int show_agent(const worker::AgentHome& home, bool as_metrics, const GlobalOptions& options);

}  // namespace nexa::cli
