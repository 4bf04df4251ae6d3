#pragma once

#include <span>

#include "core/ids.hpp"
#include "core/model/fault_domain.hpp"
#include "core/model/site.hpp"
#include "core/node.hpp"
#include "core/request.hpp"
#include "scheduler/reject.hpp"

namespace nexa::scheduler {

/// Why a node of these specs can never host a slot of a request, however idle it is; `none` if it
/// can. What a job has to keep away from is no part of its request.
RejectCode suitability(const core::Request& request, const core::NodeSpec& spec);

/// Whether a node is in one of these fault domains.
bool lies_in(core::NodeId node, const core::NodeSpec& spec,
             std::span<const core::FaultDomain> domains);

/// The same for what the job's batch class adds to its request.
RejectCode suitability(const core::BatchClass& batch, core::Request request,
                       const core::NodeSpec& spec);

}  // namespace nexa::scheduler
