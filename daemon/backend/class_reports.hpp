#pragma once

#include <string>

namespace nexa::daemon {

class Cluster;
class EventSink;
struct NodeRecord;

/// Whether this is a valid host class that the node has not reported last. Released rule sets use
/// only the classes of the cluster file.
bool is_new_report(const Cluster& cluster, const NodeRecord& node, const std::string& host_class);

/// Records the class that a node has detected, if it is new.
void report_class(EventSink& events, const NodeRecord& node, const std::string& host_class);

/// The same for virtual nodes, which have the class of this machine.
void report_own_class(EventSink& events);

}  // namespace nexa::daemon
