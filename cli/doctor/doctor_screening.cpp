#include "cli/doctor/doctor_screening.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "cli/common/answer.hpp"
#include "cli/common/daemon_link.hpp"

namespace nexa::cli {

Finding look_at_screening(const std::string& socket) {
  auto link = connect_daemon(socket);
  if (!link) return {Health::skipped, "nexad is not responding", ""};
  const auto listed = link->client.call("node.list", Answered::object());
  if (!listed) return problem_of(listed.error());
  std::vector<std::string> findings;
  bool breaker_open = false;
  for (const Answered& node : rows_in(listed->result, "nodes")) {
    if (node.contains("degraded") && !node.contains("agent")) {
      findings.push_back(
          fmt::format("{}: degraded ({})", cell(node, "name"), cell(node, "degraded")));
    }
    const Answered& assessment = member(node, "assessment");
    const std::string status = text_in(assessment, "status");
    if (text_in(assessment, "evidence").empty() || status == "released") continue;
    if (text_in(node, "state") == "removed") continue;
    const bool is_spared = flag_in(assessment, "breaker_open") && !flag_in(node, "drained");
    breaker_open = breaker_open || is_spared;
    findings.insert(
        is_spared ? findings.begin() : findings.end(),
        fmt::format("{}: {} ({})", cell(node, "name"), status, cell(assessment, "evidence")));
  }
  if (findings.empty()) return {Health::ok, "no node is suspect or faulty", ""};
  constexpr std::size_t most = 5;
  const std::size_t total = findings.size();
  findings.resize(std::min(total, most));
  if (total > most) findings.push_back(fmt::format("and {} more", total - most));
  return {breaker_open ? Health::problem : Health::warning,
          fmt::format("{}", fmt::join(findings, ", ")),
          breaker_open
              ? "many nodes of one tier fail: look for a common cause, then drain or "
                "pardon them; 'nexa node list' shows all"
              : "'nexa node show NODE' has the details; before a repair on Slurm: nexa node drain "
                "NODE --for-repair; after it: nexa node pardon NODE --reason TEXT"};
}

}  // namespace nexa::cli
