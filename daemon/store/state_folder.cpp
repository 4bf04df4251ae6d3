#include "daemon/store/state_folder.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <utility>

#include "base/crypto/key_file.hpp"
#include "base/os/posix_file.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

Result<void> check_privacy(const std::string& path) {
  struct stat found {};
  if (::lstat(path.c_str(), &found) != 0) return base::system_error("stat", path, errno);
  const bool is_ours = S_ISDIR(found.st_mode) && found.st_uid == ::geteuid();
  if (is_ours && (found.st_mode & 077) == 0) return {};
  return core::make_error(
      core::ErrorCode::refused,
      "the state directory '" + path + "' is accessible to other users, or has the wrong owner",
      "it contains private keys: run 'chmod 700' on it, and make the user that runs nexad its "
      "owner");
}

/// nexad deletes and replaces what it finds under its own names.
Result<void> check_unused(const StateFolder& state) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  if (fs::exists(state.facts(), ignored) || fs::exists(state.path() + "/keys/nodes", ignored))
    return {};
  for (const std::string& path :
       {state.acknowledged(), state.identity(),   state.clock_mark(),    state.upgrade_mark(),
        state.leases(),       state.ledger(),     state.snapshot(),      state.history(),
        state.attestations(), state.checkpoint(), state.signed_memory(), state.cache(),
        state.images(),       state.archives(),   state.receiving(),     state.checks(),
        state.uploads(),      state.lists(),      state.jobs(),          state.packs(),
        state.environments(), state.scratch(),    state.staged(),        state.path() + "/log"}) {
    const auto is_content = [](const fs::path& one) { return one.filename() != "lost+found"; };
    if (fs::is_directory(path, ignored)
            ? std::ranges::none_of(fs::directory_iterator(path, ignored), is_content)
            : !fs::exists(path, ignored))
      continue;
    return core::make_error(core::ErrorCode::refused,
                            "'" + state.path() + "' holds no cluster, so '" + path +
                                "' is not nexad's, and would be deleted",
                            "specify an empty directory with --state");
  }
  return {};
}

std::string sharded_name(core::JobId job) {
  constexpr std::uint32_t jobs_per_directory = 10'000;
  return '/' + std::to_string(job.value / jobs_per_directory) + '/' + std::to_string(job.value);
}

}  // namespace

Result<StateFolder> StateFolder::open(std::string path) {
  if (auto made = base::make_folder(path); !made) return made.error();
  if (auto unused = check_unused(StateFolder(path)); !unused) return unused.error();
  if (auto ours = check_privacy(path); !ours) return ours.error();
  for (const char* const name : {"/keys", "/keys/nodes", "/cache", "/images", "/jobs", "/archives",
                                 "/signed", "/log", "/packed", "/scratch", "/environments"}) {
    if (auto made = base::make_folder(path + name); !made) return made.error();
  }
  return StateFolder(std::move(path));
}

Result<StateFolder> StateFolder::existing(std::string path) {
  if (auto ours = check_privacy(path); !ours) return ours.error();
  return StateFolder(std::move(path));
}

std::string StateFolder::job(core::JobId job) const {
  return path_ + "/jobs/" + std::to_string(job.value);
}

std::string StateFolder::pack(core::JobId job) const {
  return packs() + sharded_name(job);
}

std::string StateFolder::environment(core::JobId job) const {
  return environments() + sharded_name(job);
}

std::string StateFolder::replica(core::JobId id, core::ReplicaId replica,
                                 std::uint32_t attempt) const {
  const std::string folder = job(id) + '/' + std::to_string(replica.value);
  return attempt == 0 ? folder : folder + '.' + std::to_string(attempt);
}

std::string StateFolder::node_key_file(const std::string& node) const {
  return path_ + "/keys/nodes/" + node + ".key";
}

Result<base::NoteSigner> StateFolder::key(const std::string& file, const std::string& name) const {
  const std::string path = path_ + "/keys/" + file;
  auto known = base::read_key_file(path);
  if (known || known.error().code != core::ErrorCode::not_found) return known;
  base::NoteSigner made(name, base::NoteAlgorithm::ed25519, base::SigningKey::generate());
  if (auto written = base::write_key_file(path, made); !written) return written.error();
  return made;
}

}  // namespace nexa::daemon
