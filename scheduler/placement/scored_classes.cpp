#include "scheduler/placement/scored_classes.hpp"

#include <memory>

#include "scheduler/placement/suitability.hpp"

namespace nexa::scheduler {

std::uint32_t ScoredClasses::add(const core::NodeSpec& spec) {
  const auto [entry, is_new] =
      class_of_spec_.try_emplace(spec, static_cast<std::uint32_t>(views_.size()));
  if (is_new) views_.push_back({spec, 0});
  ++views_[entry->second].nodes;
  return entry->second;
}

std::vector<NodeScore> score_classes(const NodePreference& preference, const core::Request& request,
                                     std::span<const NodeClassView> classes) {
  const auto count = static_cast<std::uint32_t>(classes.size());
  // Not a vector<bool>: policies get a span.
  const auto accepted = std::make_unique<bool[]>(count);
  for (std::size_t index = 0; index < count; ++index) accepted[index] = true;
  std::vector<double> sums(count);
  if (preference) preference(view_of(request), classes, std::span(accepted.get(), count), sums);
  std::vector<NodeScore> found(count);
  for (std::size_t index = 0; index < count; ++index) {
    RejectCode why = suitability(request, classes[index].spec);
    if (why == RejectCode::none && !accepted[index]) why = RejectCode::excluded_by_policy;
    found[index] = {why, request.ignores_scores ? 0 : sums[index]};
  }
  return found;
}

}  // namespace nexa::scheduler
