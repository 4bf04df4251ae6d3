#include "daemon/backend/class_reports.hpp"

#include "base/yaml/codec.hpp"
#include "daemon/host.hpp"
#include "formats/hardware/host_class.hpp"

namespace nexa::daemon {

bool is_new_report(const Cluster& cluster, const NodeRecord& node, const std::string& host_class) {
  return cluster.rules() == validator::RuleSet::lottery && host_class != node.reported_class &&
         base::is_host_class(host_class);
}

void report_class(Host& host, const NodeRecord& node, const std::string& host_class) {
  if (!is_new_report(host.cluster(), node, host_class)) return;
  static_cast<void>(host.tell(HostClassReported{{node.node.name}, host_class}).has_value());
}

void report_own_class(Host& host) {
  if (host.cluster().setup().slurm) return;
  HostClassReported report{.nodes = {}, .host_class = formats::detect_host_class()};
  for (const NodeRecord& node : host.cluster().nodes()) {
    if (!node.agent && is_new_report(host.cluster(), node, report.host_class)) {
      report.nodes.push_back(node.node.name);
    }
  }
  if (!report.nodes.empty()) static_cast<void>(host.tell(report).has_value());
}

}  // namespace nexa::daemon
