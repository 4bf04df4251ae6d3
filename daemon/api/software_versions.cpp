#include "daemon/api/software_versions.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/tasks/job_sources.hpp"
#include "formats/job/software_rules.hpp"
#include "isolation/sandbox/software_digest.hpp"

namespace nexa::daemon {

void SoftwareVersions::look_up(Call&& call, const std::vector<core::JobDescription>& jobs,
                               std::function<void(const Call&, const SoftwareVersions&)> then) {
  std::map<std::string, isolation::SoftwareDirectory> wanted;
  for (const core::JobDescription& job : jobs) {
    const auto allowed = software_of(call.events, job);  // the submission reports an error
    for (std::size_t i = 0; allowed && i < allowed->size(); ++i)
      wanted[(*allowed)[i].path] = (*allowed)[i];
  }
  if (wanted.empty()) return then(call, {});
  const auto thread = call.api.software_thread();
  if (!thread) return refuse(call, thread.error());
  const auto found = std::make_shared<SoftwareVersions>();
  const auto asked = std::make_shared<const Call>(std::move(call));
  (*thread)->run(
      [found, wanted, state = asked->events.state()] {
        for (const auto& [path, directory] : wanted) {
          const auto opened = isolation::open_software(directory, {state.path()});
          if (!opened) continue;
          const auto digest = isolation::software_digest(opened->real_path, state.images());
          if (digest) found->by_path_[path] = *digest;
        }
      },
      [found, asked, then = std::move(then)] {
        if (asked->responder->is_connected()) then(*asked, *found);
      });
}

std::optional<core::Digest> SoftwareVersions::digest_of(const core::JobDescription& job) const {
  std::string all;
  for (const std::string& written : job.software) {
    const auto found = by_path_.find(formats::job::software_path(written));
    if (found == by_path_.end()) return std::nullopt;
    all += core::to_hex(found->second);
  }
  return all.empty() ? std::nullopt : std::optional(base::sha256(all));
}

bool SoftwareVersions::has_changed_since(const EventSink& events, const JobRecord& job) const {
  // Software that cannot be listed now is unknown, which is no reason to cancel a job.
  const auto now = digest_of(job.description);
  if (job.handling.software && now && job.handling.software != now) return true;
  if (job.description.software.empty() || job.canonical().value == 0) return false;
  const auto result = attested_result(events.files_of(job, *job.find(job.canonical())));
  return !result || std::ranges::any_of(by_path_, [&](const auto& directory) {
    const auto used = std::ranges::find(result->materials, "software:" + directory.first,
                                        &verify::Material::name);
    return used != result->materials.end() && used->sha256 != directory.second;
  });
}

}  // namespace nexa::daemon
