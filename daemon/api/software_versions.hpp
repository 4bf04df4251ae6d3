#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "daemon/api/call.hpp"
#include "daemon/state/job_record.hpp"

namespace nexa::daemon {

/// The software directories of some jobs, as nexad's machine has them now.
class SoftwareVersions {
 public:
  /// Hashes them in a thread of their own, since a network file system may hang, and then goes on
  /// with the call.
  static void look_up(Call&& call, const std::vector<core::JobDescription>& jobs,
                      std::function<void(const Call&, const SoftwareVersions&)> then);

  /// Of the content of the job's software. Nothing if it has none, or nexad cannot read it.
  [[nodiscard]] std::optional<core::Digest> digest_of(const core::JobDescription& job) const;
  /// Whether its software differs from that at its submission, or from what its result attests.
  [[nodiscard]] bool has_changed_since(const EventSink& events, const JobRecord& job) const;

 private:
  std::map<std::string, core::Digest, std::less<>> by_path_;
};

}  // namespace nexa::daemon
