#include "daemon/backend/class_reports.hpp"

#include "base/yaml/codec.hpp"
#include "daemon/events/event_sink.hpp"
#include "formats/hardware/host_class.hpp"

namespace nexa::daemon {

bool is_new_report(const Cluster& cluster, const NodeRecord& node, const std::string& host_class) {
  return cluster.features().knows_host_classes() && host_class != node.reported_class &&
         base::is_host_class(host_class);
}

void report_class(EventSink& events, const NodeRecord& node, const std::string& host_class) {
  if (!is_new_report(events.cluster(), node, host_class)) return;
  static_cast<void>(events.tell(HostClassReported{{node.node.name}, host_class}).has_value());
}

void report_own_class(EventSink& events) {
  if (events.cluster().setup().slurm) return;
  HostClassReported report{.nodes = {}, .host_class = formats::detect_host_class()};
  for (const NodeRecord& node : events.cluster().nodes()) {
    if (!node.agent && is_new_report(events.cluster(), node, report.host_class)) {
      report.nodes.push_back(node.node.name);
    }
  }
  if (!report.nodes.empty()) static_cast<void>(events.tell(report).has_value());
}

}  // namespace nexa::daemon
