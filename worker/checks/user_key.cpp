#include "worker/checks/user_key.hpp"

#include <ranges>
#include <utility>
#include <vector>

#include "base/crypto/key_file.hpp"
#include "base/crypto/secrets.hpp"
#include "base/crypto/sha256.hpp"
#include "isolation/native/mount_table.hpp"
#include "isolation/native/snapshot.hpp"
#include "worker/native_user.hpp"

namespace nexa::worker::checks {
namespace {

namespace native = isolation::native;
namespace observe = isolation::observe;

/// As the user. No listing or copy of a job's files enters a stage, so the key cannot reach nexad
/// among them.
core::Result<std::string> key_file_in(const std::string& directory, uid_t user) {
  const native::Stage stage(directory, "key-" + std::to_string(user));
  const std::string path = stage.path() + "/key";
  if (native::entry_at(path).kind != native::FileKind::deleted) return path;
  if (auto made = native::create_stage(stage); !made) return made.error();
  const auto written = base::write_key_file(
      path, {"checks", base::NoteAlgorithm::ed25519, base::SigningKey::generate()});
  if (!written && written.error().code != core::ErrorCode::conflict) return written.error();
  return path;
}

/// As the user. Replicas must find the file on other nodes, where they have at least the working
/// directory.
core::Result<std::string> choose_key_file(const observe::Launch& launch) {
  const std::string home = launch.variable("HOME");
  if (home.starts_with('/') && !native::is_on_own_disk(home, launch.directory)) {
    // A replica's view has no stages, so a job that lists its home directory would differ by this
    // one.
    for (const std::string& directory : {home + "/.cache", home}) {
      if (auto file = key_file_in(directory, launch.user.uid)) return file;
    }
  }
  return key_file_in(launch.directory, launch.user.uid);
}

core::Result<void> read_key(observe::JobTrace& trace) {
  const auto seed = ask_as(trace.launch.user, [&]() -> core::Result<std::string> {
    const auto key = base::read_key_file(trace.key_file);
    if (!key) return key.error();
    const auto bytes = key->signing_key().seed();
    return std::string(bytes.begin(), bytes.end());
  });
  if (!seed) return seed.error();
  trace.key = base::sha256(*seed);
  return {};
}

}  // namespace

core::Result<void> provide_user_key(observe::JobTrace& trace) {
  auto file = ask_as(trace.launch.user, [&] { return choose_key_file(trace.launch); });
  if (!file) return file.error();
  trace.key_file = std::move(*file);
  return read_key(trace);
}

void seal_variables(observe::JobTrace& trace) {
  trace.sealed_variables =
      base::seal(trace.key, to_records(std::exchange(trace.launch.variables, {})));
}

core::Result<void> unseal_variables(observe::JobTrace& trace) {
  if (trace.key_file.empty()) return {};  // stored by release 0.4.0 or earlier
  if (auto read = read_key(trace); !read) return read;
  const auto records = base::unseal(trace.key, trace.sealed_variables);
  if (!records) {
    return core::make_error(core::ErrorCode::corrupt,
                            "the key in '" + trace.key_file + "' has been replaced");
  }
  trace.launch.variables = variables_in(*records | std::views::split('\0') |
                                        std::ranges::to<std::vector<std::string>>());
  return {};
}

std::string sealed_readings(const observe::JobTrace& trace, std::string_view readings) {
  return trace.key_file.empty() ? std::string(readings) : base::seal(trace.key, readings);
}

std::string unsealed_readings(const observe::JobTrace& trace, std::string_view stored) {
  return trace.key_file.empty() ? std::string(stored)
                                : base::unseal(trace.key, stored).value_or(std::string());
}

}  // namespace nexa::worker::checks
