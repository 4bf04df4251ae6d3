#include "daemon/backend/live_logs.hpp"

#include <algorithm>
#include <utility>

namespace nexa::daemon {

core::Result<bool> LiveLogs::follow(const core::ReplicaAttempt& key, const std::string& user,
                                    core::Time now) {
  constexpr std::size_t most_followed = 256;
  constexpr std::ptrdiff_t most_followed_by_user = 32;
  constexpr core::Duration follow_lifetime = core::seconds(20);
  std::erase_if(followed_, [&](const auto& one) { return one.second.until <= now; });
  const bool is_new = !followed_.contains(key);
  const auto is_users = [&](const auto& one) { return one.second.user == user; };
  if (is_new &&
      (followed_.size() >= most_followed ||
       std::count_if(followed_.begin(), followed_.end(), is_users) >= most_followed_by_user)) {
    return core::make_error(core::ErrorCode::limit_exceeded, "too many logs are being followed",
                            "the limits are 32 replicas for each user, and 256 in all");
  }
  Followed& followed = followed_[key];
  followed.user = user;
  followed.until = now + follow_lifetime;
  return is_new;
}

std::optional<protocol::LogOffsets> LiveLogs::wanted(const core::ReplicaAttempt& key,
                                                     core::Time now) const {
  const auto found = followed_.find(key);
  if (found == followed_.end() || found->second.until <= now) return std::nullopt;
  const auto& [output, errors] = found->second.kept;
  return protocol::LogOffsets{output.offset + output.bytes.size(),
                              errors.offset + errors.bytes.size()};
}

void LiveLogs::add(const core::ReplicaAttempt& key, const protocol::PrintedLogs& printed,
                   std::uint64_t run) {
  constexpr std::size_t most_kept_bytes = std::size_t{512} << 10;
  const auto found = followed_.find(key);
  if (found == followed_.end()) return;
  const std::uint64_t before = run == 0 ? 0 : std::exchange(found->second.run, run);
  if (before != 0 && before != run) {
    found->second.kept = {};  // `printed` starts at the offsets of the earlier run
    return;
  }
  for (std::size_t i = 0; i < printed.size(); ++i) {
    isolation::LogPart& kept = found->second.kept[i];
    const std::uint64_t end = kept.offset + kept.bytes.size();
    if (printed[i].bytes.empty() || printed[i].offset < end) continue;
    if (printed[i].offset > end) kept = {printed[i].offset, {}};
    kept.bytes += printed[i].bytes;
    const std::size_t excess = kept.bytes.size() - std::min(kept.bytes.size(), most_kept_bytes);
    kept.bytes.erase(0, excess);
    kept.offset += excess;
  }
}

std::uint64_t LiveLogs::run_of(const core::ReplicaAttempt& key) const {
  const auto found = followed_.find(key);
  return found == followed_.end() ? 0 : found->second.run;
}

isolation::LogPart LiveLogs::read(const core::ReplicaAttempt& key, std::size_t stream,
                                  std::uint64_t offset, std::size_t most_bytes) const {
  const isolation::LogPart& kept = followed_.at(key).kept.at(stream);
  if (offset >= kept.offset + kept.bytes.size()) return {offset, {}};
  offset = std::max(offset, kept.offset);
  return {offset, kept.bytes.substr(offset - kept.offset, most_bytes)};
}

}  // namespace nexa::daemon
