#pragma once

#include <functional>
#include <span>

#include "core/request.hpp"
#include "scheduler/policy.hpp"

namespace nexa::scheduler {

struct PolicySet;

/// Asks the filter and score policies: clears entries of `accepted` and adds to `scores`, by node
/// class.
using NodePreference = std::function<void(const RequestView&, NodeClasses, std::span<bool> accepted,
                                          std::span<double> scores)>;

/// That of all filters and scores of a set, which need not outlive it.
NodePreference preference_of(const PolicySet& set);

/// What such policies see of a request.
RequestView view_of(const core::Request& request);

}  // namespace nexa::scheduler
