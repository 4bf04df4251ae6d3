#include "cli/doctor/doctor_nexad.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "base/net/tls.hpp"
#include "base/os/posix_file.hpp"
#include "base/os/run_program.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/nexad_health.hpp"
#include "cli/doctor/doctor_features.hpp"
#include "cli/doctor/doctor_sandbox.hpp"
#include "cli/doctor/doctor_screening.hpp"
#include "protocol/node_link.hpp"
#include "protocol/node_stream.hpp"
#include "tier/catalog.hpp"

namespace nexa::cli {
namespace {

using core::ErrorCode;
using core::make_error;
using core::Result;

constexpr core::Duration longest_greeting = core::seconds(3);

Finding look_at_cluster_file(const Machine& machine) {
  const auto cluster = cluster_of(machine);
  if (cluster) {
    base::Diagnostics diagnostics;
    const auto controls =
        formats::load_controls(cluster->controls, machine.places.cluster, diagnostics);
    if (!controls) {
      return {Health::problem, controls.error().where.file + ": " + controls.error().message,
              controls.error().hint};
    }
    return {Health::ok, fmt::format("{}: {} nodes", machine.places.cluster, cluster->nodes.size()),
            ""};
  }
  const core::Error& error = cluster.error();
  const std::string place =
      error.where.line > 0 ? fmt::format("{}:{}: ", machine.places.cluster, error.where.line) : "";
  return {Health::problem, place + error.message, error.hint};
}

Finding look_at_socket(const Machine& machine) {
  const auto link = connect_daemon(machine.places.socket);
  if (link) return {Health::ok, "responds at " + machine.places.socket, ""};
  const bool is_down = link.error().code == ErrorCode::unreachable;
  return {Health::problem, link.error().message,
          is_down ? "systemctl start nexad; journalctl -u nexad shows why it stopped"
                  : link.error().hint};
}

/// The conditions that are not met, as one finding.
Finding look_at_health(const std::string& socket) {
  using State = protocol::HealthCondition::State;
  auto link = connect_daemon(socket);
  if (!link) return {Health::skipped, "nexad is not responding", ""};
  const auto answer = link->client.call("health.list", Answered::object());
  if (!answer && answer.error().code == ErrorCode::not_found)
    return {Health::skipped, "this release of nexad does not report it", ""};
  const auto conditions = answer ? conditions_in(answer->result) : answer.error();
  if (!conditions) return problem_of(conditions.error());
  Finding finding;
  for (const protocol::HealthCondition& condition : *conditions) {
    if (condition.state == State::ok) continue;
    finding.health = std::max(
        finding.health, condition.state == State::problem ? Health::problem : Health::warning);
    const char* const separator = finding.found.empty() ? "" : ". ";
    finding.found += separator + condition.name + ": " + condition.found;
    finding.mend += separator + condition.help;
  }
  if (finding.found.empty()) finding.found = "all conditions of 'nexa cluster health' are met";
  return finding;
}

/// Where nodes call: nobody else may have the port.
Finding look_at_port(const formats::SlurmSettings& slurm) {
  const std::string& address = slurm.listen;
  const auto identity = base::load_tls_identity(slurm.tls_cert, slurm.tls_key);
  if (!slurm.encrypted_address().empty() && !identity) {
    return {Health::skipped,
            "the key of " + address + " is not at hand; run this as root, or on a node", ""};
  }
  const auto there = greet_nexad(address, identity ? identity->fingerprint : "");
  if (there) return {Health::ok, "nexad is listening on " + address, ""};
  if (there.error().code != ErrorCode::corrupt) return problem_of(there.error());
  return {Health::problem, there.error().message,
          "find the program with ss -ltnp and stop it, or change 'slurm.listen' in the cluster "
          "file and 'nexad' in the settings of all nodes"};
}

Finding look_at_gateway(const std::string& gateway) {
  const auto found =
      base::run_program({.words = {"/bin/sh", "-c", R"(command -v -- "$0")", gateway},
                         .folder = "",
                         .longest = longest_greeting});
  if (found) return {Health::ok, *found, ""};
  return {Health::problem, fmt::format("cannot find the Slurm gateway '{}'", gateway),
          "install nexapod with its Slurm plugins on this machine"};
}

}  // namespace

Result<formats::ClusterFile> cluster_of(const Machine& machine) {
  base::Diagnostics diagnostics;
  return formats::load_cluster(machine.places.cluster, tier::default_catalog(), diagnostics);
}

Result<void> greet_nexad(const std::string& address, const std::string& fingerprint) {
  auto stream =
      protocol::open_link(address, fingerprint, longest_greeting, protocol::Takeover::ignored);
  if (!stream) return stream.error();
  const auto greeting = protocol::read_message(*stream);
  if (greeting && greeting->contains("nexad")) return {};
  return make_error(ErrorCode::corrupt,
                    fmt::format("the service listening on {} is not nexad", address));
}

std::vector<Check> nexad_checks(const Machine& machine) {
  std::vector<Check> checks;
  if (machine.has_nexad) {
    checks.push_back({"nexad", [&machine] { return look_at_socket(machine); }});
    checks.push_back({"health", [&machine] { return look_at_health(machine.places.socket); }});
    checks.push_back(
        {"screening", [&machine] { return look_at_screening(machine.places.socket); }});
    // One that was started by hand may read another file.
    if (::access(machine.places.cluster.c_str(), F_OK) == 0) {
      checks.push_back({"cluster file", [&machine] { return look_at_cluster_file(machine); }});
    }
    const auto cluster = cluster_of(machine);
    if (cluster && cluster->slurm) {
      const formats::SlurmSettings& slurm = *cluster->slurm;
      if (slurm.listen != "off")
        checks.push_back({"port", [slurm] { return look_at_port(slurm); }});
      checks.push_back({"gateway", [name = slurm.gateway] { return look_at_gateway(name); }});
      checks.push_back({"node features", [file = *cluster] { return look_at_features(file); }});
      checks.push_back({"node sizes", [file = *cluster] { return look_at_sizes(file); }});
    }
  } else {
    checks.push_back(
        {"nexad", [] {
           return Finding{Health::skipped,
                          "not running on this machine; 'nexa run' starts a private instance", ""};
         }});
  }
  if (!machine.slurm || machine.is_node || machine.has_nexad) {
    for (Check& check : sandbox_checks()) checks.push_back(std::move(check));
  }
  return checks;
}

}  // namespace nexa::cli
