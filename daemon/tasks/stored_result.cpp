#include "daemon/tasks/stored_result.hpp"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "daemon/events/event_sink.hpp"
#include "formats/job/output_patterns.hpp"

namespace nexa::daemon {

StoredResult StoredResult::of_replica(const EventSink& events, const JobRecord& job,
                                      const ReplicaRecord& replica) {
  StoredResult stored;
  stored.job_ = job.id;
  stored.outputs_ = job.description.outputs;
  stored.most_files_ = job.description.resources.files;
  stored.copies_.push_back({replica.replica, events.files_of(job, replica), replica.digest});
  return stored;
}

StoredResult StoredResult::of_verdict(const EventSink& events, const JobRecord& job,
                                      Fallback fallback) {
  const ReplicaRecord& canonical = *job.find(job.canonical());
  StoredResult stored = of_replica(events, job, canonical);
  for (const ReplicaRecord& other : job.replicas) {
    if (&other == &canonical || !other.digest || is_experiment(other.purpose)) continue;
    if (other.digest != canonical.digest && (!other.agrees() || fallback == Fallback::identical)) {
      continue;
    }
    stored.copies_.push_back({other.replica, events.files_of(job, other), *other.digest});
  }
  std::stable_partition(stored.copies_.begin(), stored.copies_.end(),
                        [&](const Copy& copy) { return copy.digest == canonical.digest; });
  return stored;
}

core::Result<IntactResult> StoredResult::verify(const Copy& copy) const {
  auto held = copy.files.directory();
  // It may be intact, so no other replica stands in for it.
  if (!held && held.error().code == core::ErrorCode::io) return held.error();
  const std::string directory = held ? held->path + "/outputs" : "";
  auto tree = !held         ? held.error()
              : copy.digest ? formats::job::hash_job_outputs(directory, outputs_, most_files_)
                            : base::hash_tree(directory, {"."}, {.entries = most_files_});
  std::optional<core::Digest> expected = copy.digest;
  if (tree && !expected) {
    const auto seal = copy.files.seal();
    if (!seal) tree = seal.error();
    if (seal && seal->contains("outputs")) expected = seal->at("outputs");
  }
  if (tree && (!expected || tree->digest == expected))
    return IntactResult{copy.replica, directory, std::move(*tree), {}, std::move(*held)};
  const bool is_gone =
      tree ? tree->entries.empty() : tree.error().code == core::ErrorCode::not_found;
  const std::string state = is_gone ? "are missing"
                            : tree  ? "have changed"
                                    : "cannot be read (" + tree.error().message + ')';
  spdlog::warn("job {}: the stored files in {} {}", job_.value,
               held && !held->is_temporary ? directory : copy.files.place(), state);
  core::Error error = copy.files.damaged("the outputs");
  error.message = fmt::format("stored files of replica {} {}", copy.replica.value, state);
  return error;
}

core::Error StoredResult::no_intact_copy(const std::string& damage) const {
  return core::make_error(
      core::ErrorCode::corrupt,
      fmt::format("no stored result of job {} matches the digests of its verdict: {}", job_.value,
                  damage),
      "nexad's copy is damaged: purge the job and run it again, or ask the administrator to "
      "restore its files from a backup");
}

core::Result<IntactResult> StoredResult::find_intact() const {
  std::string damage;
  for (const Copy& copy : copies_) {
    auto result = verify(copy);
    if (result) result->damage = damage;
    if (result || result.error().code != core::ErrorCode::corrupt) return result;
    damage += (damage.empty() ? "" : "; ") + result.error().message;
  }
  return no_intact_copy(damage);
}

core::Result<base::FileDescriptor> StoredResult::open(const std::string& name,
                                                      VerifiedTrees& trees) const {
  std::string damage;
  for (const Copy& copy : copies_) {
    if (!damage.empty()) damage += "; ";
    auto tree = copy.digest ? trees.find(*copy.digest) : nullptr;
    if (!tree) {
      auto result = verify(copy);
      if (!result && result.error().code != core::ErrorCode::corrupt) return result.error();
      if (!result) {
        damage += result.error().message;
        continue;
      }
      tree = trees.add(std::move(result->tree));
    }
    const auto entry = std::ranges::lower_bound(tree->entries, name, {}, &base::TreeEntry::name);
    if (entry == tree->entries.end() || entry->name != name ||
        entry->kind != base::TreeEntryKind::file)
      return base::FileDescriptor();
    auto file = copy.files.open("outputs/" + name);
    if (file ? file->is_open() && digest_of_open_file(*file).value_or({}) == entry->sha256
             : file.error().code != core::ErrorCode::corrupt)
      return file;
    damage += copy.files.damaged('\'' + name + '\'').message;
  }
  return no_intact_copy(damage);
}

std::shared_ptr<const base::OutputTree> VerifiedTrees::find(const core::Digest& digest) const {
  const std::lock_guard lock(mutex_);
  const auto found = std::ranges::find(trees_, digest, &base::OutputTree::digest);
  return found == trees_.end() ? nullptr : *found;
}

std::shared_ptr<const base::OutputTree> VerifiedTrees::add(base::OutputTree tree) {
  constexpr std::size_t most_trees = 64;
  constexpr std::size_t most_entries = 200'000;
  auto added = std::make_shared<const base::OutputTree>(std::move(tree));
  const std::lock_guard lock(mutex_);
  trees_.push_front(added);
  entries_ += added->entries.size();
  while (trees_.size() > most_trees || (trees_.size() > 1 && entries_ > most_entries)) {
    entries_ -= trees_.back()->entries.size();
    trees_.pop_back();
  }
  return added;
}

}  // namespace nexa::daemon
