#include "daemon/verify/check_lineage.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <ranges>
#include <utility>

namespace nexa::daemon {

using validator::checks::Outcome;

void CheckLineage::note_repeat(const CheckRecord& check) {
  if (check.is_independent_repeat() && check.is_outvoted()) refuted_.insert(check.repeat->of);
}

/// The newest come first.
const std::vector<WrittenFile>& CheckLineage::versions_of(std::uint64_t name) {
  if (!in_memory_) {
    in_memory_.emplace();
    for (const auto& [id, check] : cluster_.checks().records()) {
      note_repeat(check);
      for (const protocol::FileMark& mark : check.files(&protocol::UsedFiles::written))
        in_memory_->emplace(mark.name, WrittenFile{id, mark});
    }
  }
  const auto [known, is_new] = versions_.try_emplace(name);
  std::vector<WrittenFile>& versions = known->second;
  if (!is_new) return versions;
  versions = history_.versions_of(name);
  const auto [first, last] = in_memory_->equal_range(name);
  versions.append_range(std::ranges::subrange(first, last) | std::views::values);
  std::ranges::sort(versions, std::greater(), [](const WrittenFile& version) {
    return std::pair(version.mark.modified_ns, version.check);
  });
  return versions;
}

const CheckRecord* CheckLineage::find(core::JobId id) {
  if (const CheckRecord* const check = cluster_.checks().find(id)) return check;
  if (const auto known = archived_.find(id); known != archived_.end()) return &known->second;
  auto check = history_.find_check(id);
  if (!check) return nullptr;
  for (const CheckRecord& other : history_.checks_of(check->job.slurm_job)) note_repeat(other);
  return &archived_.emplace(id, std::move(*check)).first->second;
}

std::optional<CheckLineage::Writer> CheckLineage::last_writer(const protocol::FileMark& file) {
  for (const WrittenFile& version : versions_of(file.name)) {
    if (version.mark.modified_ns > file.modified_ns) continue;
    if (const CheckRecord* const check = find(version.check)) return Writer{check, version.mark};
  }
  return std::nullopt;
}

/// A later time alone does not make another version, since workflow managers touch each output.
const CheckRecord* CheckLineage::source_of(const protocol::FileMark& input) {
  const std::optional<Writer> writer = last_writer(input);
  if (!writer) return nullptr;
  const CheckRecord& check = *writer->check;
  const std::uint64_t content = writer->mark.content;
  // Without digests: nobody had a reason to replace the file before the verdict.
  const bool is_same = input.content != 0 && content != 0
                           ? input.content == content
                           : input.modified_ns == writer->mark.modified_ns ||
                                 check.outcome == Outcome::pending ||
                                 std::chrono::nanoseconds(input.modified_ns) <
                                     cluster_.calendar().date_of(check.decided).time_since_epoch();
  if (!is_same) return nullptr;
  if (!is_outvoted(check) || content == 0) return &check;
  // The job's next run has shown that this file was not what it got wrong.
  for (const WrittenFile& version : versions_of(input.name)) {
    const CheckRecord* const other =
        version.mark.content == content ? find(version.check) : nullptr;
    if (other != nullptr && other->outcome == Outcome::confirmed && !is_outvoted(*other) &&
        !std::ranges::contains(other->files(&protocol::UsedFiles::read), input.name,
                               &protocol::FileMark::name))
      return other;
  }
  return &check;
}

const CheckRecord* CheckLineage::worse(const CheckRecord* known, const CheckRecord* other) const {
  const auto weight = [this](const CheckRecord* check) {
    return check == nullptr                     ? 0
           : is_outvoted(*check)                ? 2
           : check->outcome == Outcome::pending ? 1
                                                : 0;
  };
  return weight(other) > weight(known) ? other : known;
}

// Without recursion, since a simulation may have thousands of segments.
const CheckRecord* CheckLineage::doubtful_source(const CheckRecord& check) {
  for (std::vector<const CheckRecord*> open{&check}; !open.empty();) {
    const CheckRecord& next = *open.back();
    const auto [known, is_new] = jobs_.try_emplace(next.id);
    Job& job = known->second;
    if (is_new) {
      for (const protocol::FileMark& input : next.files(&protocol::UsedFiles::read)) {
        const CheckRecord* const source = source_of(input);
        if (source != nullptr && source->id != next.id) job.sources.push_back(source);
      }
      for (const CheckRecord* const source : job.sources) {
        if (!jobs_.contains(source->id)) open.push_back(source);
      }
      continue;
    }
    open.pop_back();
    for (const CheckRecord* const source : std::exchange(job.sources, {}))
      job.doubtful = worse(worse(job.doubtful, jobs_.at(source->id).doubtful), source);
  }
  return jobs_.at(check.id).doubtful;
}

}  // namespace nexa::daemon
