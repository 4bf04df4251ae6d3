#include "scheduler/scored_classes.hpp"

#include <memory>

#include "scheduler/suitability.hpp"

namespace nexa::scheduler {

std::uint32_t ScoredClasses::add(const core::NodeSpec& spec) {
  const auto [entry, is_new] =
      class_of_spec_.try_emplace(spec, static_cast<std::uint32_t>(views_.size()));
  if (is_new) views_.push_back({spec, 0});
  ++views_[entry->second].nodes;
  return entry->second;
}

std::vector<NodeScore> ScoredClasses::scores(const NodePreference& preference,
                                             const core::Request& request) const {
  const std::size_t count = views_.size();
  const auto accepted = std::make_unique<bool[]>(count);
  for (std::size_t index = 0; index < count; ++index) accepted[index] = true;
  std::vector<double> sums(count);
  preference(view_of(request), views_, std::span(accepted.get(), count), sums);
  std::vector<NodeScore> found(count);
  for (std::size_t index = 0; index < count; ++index) {
    RejectCode why = suitability(request, views_[index].spec);
    if (why == RejectCode::none && !accepted[index]) why = RejectCode::excluded_by_policy;
    found[index] = {why, sums[index]};
  }
  return found;
}

}  // namespace nexa::scheduler
