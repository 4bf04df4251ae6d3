#pragma once

#include <string>
#include <string_view>

#include "daemon/events/event_sink.hpp"

namespace nexa::daemon {

/// Begins the reason of a fence that an administrator has requested. It is stored with the fence.
inline constexpr std::string_view repair_prefix = "for repair: ";

/// Whether the node waits for an administrator, and therefore gets no periodic retest.
bool is_drained_for_repair(const NodeRecord& node);

/// Drains a Slurm node at the request of the administrator `by`, until it has passed a retest.
core::Result<void> drain_for_repair(EventSink& events, const NodeRecord& node,
                                    const std::string& by);

/// Requests the retest of a node that nexad has drained in Slurm.
///
/// Any other control job of the node is cancelled. A node has one at a time, and on a drained node
/// only a retest can start.
core::Result<void> start_retest(EventSink& events, const NodeRecord& node);

/// Requests the next control job of a retest, if the last one has passed. A retest repeats the job
/// files that accuse the node, and ends with a screening. False if it cannot go on: the validator
/// has given up on a control job, or the node gets none.
bool continue_retest(EventSink& events, const NodeRecord& node);

/// The repeat of a checked job that is part of the node's retest; null if none is open.
const CheckRecord* open_repeat(const Cluster& cluster, const NodeRecord& node);

}  // namespace nexa::daemon
