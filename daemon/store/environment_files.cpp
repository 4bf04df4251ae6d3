#include "daemon/store/environment_files.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <span>
#include <string_view>

#include "base/crypto/secrets.hpp"
#include "base/os/posix_file.hpp"
#include "base/os/read_file.hpp"
#include "base/os/storage.hpp"
#include "formats/job/variable_digest.hpp"

namespace nexa::daemon {
namespace {

constexpr std::size_t most_environment_bytes = std::size_t{256} << 20;

core::Error environment_error(core::ErrorCode code, const JobRecord& job, const std::string& why) {
  return core::make_error(code, fmt::format("the environment of job {} {}", job.id.value, why),
                          "submit the job file again");
}

/// As a sandbox quotes a line.
std::string printable_bytes(std::string text) {
  std::ranges::replace_if(
      text, [](unsigned char byte) { return byte < ' ' || byte > '~'; }, '?');
  return text;
}

}  // namespace

core::Result<void> EnvironmentWriter::conceal(JobAsked& event,
                                              const std::vector<std::string>& parameters) {
  // nexad gets only Slurm's own variables of such a job, and needs them.
  if (event.batch_job || event.description.environment.empty()) return {};
  const core::Digest salt = event.handling.salt.emplace(base::random_digest());
  std::string text;
  for (auto& [name, value] : event.description.environment) {
    if (std::ranges::binary_search(parameters, name)) continue;
    text += value + '\0';
    value = formats::job::variable_digest(salt, name, value);
    event.handling.concealed.push_back(name);
  }
  return text.empty() ? core::Result<void>()
                      : store(state_.environment(event.job), std::move(text));
}

core::Result<void> EnvironmentWriter::store(const std::string& path, std::string text) {
  const std::string directory = path.substr(0, path.rfind('/'));
  if (changed_directories_.insert(directory).second && ::access(directory.c_str(), F_OK) != 0) {
    auto made = base::make_folder(directory);
    if (made) made = base::posix_storage().sync_folder_of(directory);
    if (!made) return made;
  }
  // A file can have only so many links.
  if (text == last_text_ && ::link(last_path_.c_str(), path.c_str()) == 0) return {};
  last_path_ = path;
  last_text_ = std::move(text);
  // A start deletes what a crash has left there.
  const std::string partial = state_.environments() + "/partial";
  const auto done = base::write_private_file(partial, last_text_);
  return done ? base::posix_storage().rename(partial, path) : done;
}

core::Result<void> EnvironmentWriter::sync() {
  for (const std::string& directory : std::exchange(changed_directories_, {})) {
    if (auto done = base::posix_storage().sync_folder_of(directory + "/."); !done) return done;
  }
  return {};
}

core::Result<Variables> read_environment(const StateFolder& state, const JobRecord& job) {
  using core::ErrorCode;
  Variables variables = job.description.environment;
  if (job.handling.concealed.empty()) return variables;
  const std::string path = state.environment(job.id);
  const auto text = base::read_file(path, most_environment_bytes);
  if (!text && text.error().code != ErrorCode::not_found)
    return environment_error(ErrorCode::io, job, "cannot be read: " + text.error().message);
  if (!text && job.purged && job.purged->outputs)
    return environment_error(ErrorCode::conflict, job, "was purged");
  if (!text) {
    return environment_error(
        ErrorCode::not_found, job,
        fmt::format("is missing: '{}' does not exist, and backups do not contain it", path));
  }
  const auto damaged = [&] {
    return environment_error(ErrorCode::corrupt, job,
                             fmt::format("is damaged: '{}' does not match its digests", path));
  };
  std::string_view rest = *text;
  for (auto& [name, value] : variables) {
    if (!job.handling.conceals(name)) continue;
    const std::size_t end = rest.find('\0');
    if (end == std::string_view::npos) return damaged();
    const std::string digest = std::exchange(value, std::string(rest.substr(0, end)));
    if (formats::job::variable_digest(*job.handling.salt, name, value) != digest) return damaged();
    rest.remove_prefix(end + 1);
  }
  if (!rest.empty()) return damaged();
  return variables;
}

std::string hide_values(const std::string& text, const Variables& variables) {
  constexpr std::size_t shortest_value = 4;
  constexpr std::size_t shortest_part = 8;
  std::vector<const std::string*> names(text.size());
  const std::string quoted = printable_bytes(text);
  const std::size_t cut = text.rfind("…");
  for (const auto& [name, raw] : variables) {
    const std::string value = printable_bytes(raw);
    if (value.size() < shortest_value) continue;
    const std::size_t width = std::min(value.size(), shortest_part);
    for (std::size_t at = 0; at < quoted.size(); ++at) {
      const bool is_cut = at < cut && cut - at < width;
      const auto part = std::string_view(quoted).substr(at, is_cut ? cut - at : width);
      if (is_cut ? value.starts_with(part) : part.size() == width && value.contains(part))
        std::ranges::fill(std::span(names).subspan(at, part.size()), &name);
    }
  }
  std::string hidden;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (names[at] == nullptr) {
      hidden += text[at];
    } else if (at == 0 || names[at - 1] != names[at]) {
      hidden += '<' + *names[at] + '>';
    }
  }
  return hidden;
}

core::Result<void> delete_environment(const StateFolder& state, core::JobId job) {
  const std::string path = state.environment(job);
  if (::unlink(path.c_str()) == 0 || errno == ENOENT) return {};
  return base::system_error("delete", path, errno);
}

}  // namespace nexa::daemon
