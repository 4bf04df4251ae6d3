#include "cli/job/input_upload.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <functional>
#include <optional>
#include <set>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/os/posix_file.hpp"
#include "base/text/hex.hpp"
#include "base/tree/packed_directory.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/stop_signals.hpp"

namespace nexa::cli {
namespace {

using core::ErrorCode;
using core::JobInput;
using core::make_error;
using core::Result;
using ByteSink = std::function<Result<void>(std::string_view)>;

/// A regular file that is open for reading.
Result<base::FileDescriptor> open_input(const std::string& path) {
  // A pipe must not keep the command waiting for somebody who writes to it.
  base::FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK));
  if (!file.is_open()) return base::system_error("open the input", path, errno);
  struct stat status {};
  if (::fstat(file.get(), &status) != 0) return base::system_error("stat", path, errno);
  if (!S_ISREG(status.st_mode)) {
    return make_error(ErrorCode::unsupported, "the input '" + path + "' is not a regular file",
                      "an input must be a file or a directory of files");
  }
  return file;
}

/// Notes what an input is. Errors: `refused` if it is not what it was pinned to.
Result<void> note_digest(JobInput& input, const std::string& path, const core::Digest& digest) {
  if (input.sha256 && *input.sha256 != digest) {
    return make_error(
        ErrorCode::refused,
        "'" + path + "' has the SHA-256 " + to_hex(digest) + " instead of " + to_hex(*input.sha256),
        "the file has changed since it was pinned; if that is intended, update its sha256");
  }
  input.sha256 = digest;
  return {};
}

/// Passes on the bytes of a file or of a packed directory, until a signal comes.
Result<void> read_local_input(const LocalInput& local, const ByteSink& sink) {
  const auto pass_on = [&](std::string_view bytes) -> Result<void> {
    if (StopSignals::stop_wanted()) return make_error(ErrorCode::conflict, "interrupted");
    return sink(bytes);
  };
  if (!local.names.empty()) return base::pack_directory(local.path, local.names, pass_on);
  const auto file = open_input(local.path);
  if (!file) return file.error();
  std::string buffer(std::size_t{64} << 10, '\0');
  while (true) {
    const ssize_t count = ::read(file->get(), buffer.data(), buffer.size());
    if (count == 0) return {};
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return base::system_error("read", local.path, errno);
    if (auto done = pass_on({buffer.data(), static_cast<std::size_t>(count)}); !done) return done;
  }
}

Result<base::FileDescriptor> open_for_upload(const LocalInput& local) {
  if (local.names.empty()) return open_input(local.path);
  auto file = base::make_unnamed_file();
  if (!file) return file;
  const auto packed = read_local_input(local, [&](std::string_view bytes) -> Result<void> {
    if (base::write_all(file->get(), bytes)) return {};
    core::Error error = base::system_error("write a packed copy of", local.path, errno);
    error.hint = "set TMPDIR to a directory with room for it";
    return error;
  });
  if (!packed) return packed.error();
  ::lseek(file->get(), 0, SEEK_SET);
  return file;
}

Result<void> upload_input(protocol::Client& client, const JobInput& input,
                          const LocalInput& local) {
  auto file = open_for_upload(local);
  if (!file) return std::move(file).error();
  struct stat status {};
  if (::fstat(file->get(), &status) != 0) return base::system_error("stat", local.path, errno);
  const auto answer =
      client.call("input.put", Answered{{"bytes", status.st_size}}, *std::move(file));
  if (!answer) return answer.error();
  const auto digest = base::digest_of_hex(text_in(answer->result, "sha256"));
  if (!digest) {
    return make_error(ErrorCode::corrupt,
                      "invalid response from nexad: missing SHA-256 of '" + local.path + "'");
  }
  if (digest == input.sha256) return {};
  return make_error(ErrorCode::conflict, "'" + local.path + "' changed while it was uploaded",
                    "submit the job again when nothing writes to it");
}

/// In the order of `PreparedJob::files`.
std::vector<JobInput*> all_inputs_of(core::JobDescription& job) {
  std::vector<JobInput*> inputs;
  for (JobInput& input : job.inputs) inputs.push_back(&input);
  for (std::size_t i = 0; job.array && i < job.array->tasks.size(); ++i) {
    for (JobInput& input : job.array->tasks[i].inputs) inputs.push_back(&input);
  }
  return inputs;
}

/// Does something with each input that is on this machine.
template <class Do>
Result<void> for_each_input(PreparedJob& job, const formats::JobFile& file,
                            base::Diagnostics& diagnostics, Do what) {
  const std::vector<JobInput*> inputs = all_inputs_of(job.description);
  for (std::size_t i = 0; i < job.files.size(); ++i) {
    const LocalInput& local = job.files[i];
    auto done = local.path.empty() ? Result<void>() : what(*inputs[i], local);
    if (done) continue;
    // A connection that was lost, and a signal, are no fault of the input.
    if (done.error().code == ErrorCode::unreachable || StopSignals::stop_wanted()) return done;
    diagnostics.add(local.input < file.inputs.size() ? file.inputs[local.input] : file.array,
                    done.error());
  }
  if (!diagnostics.ok()) return diagnostics.first_error();
  return {};
}

/// Nothing from a nexad up to 0.2.0. The upload reports any other error.
std::optional<std::set<std::string>> stored_digests(protocol::Client& client, PreparedJob& job) {
  constexpr std::size_t digests_per_call = 5000;
  std::set<std::string> found;
  Answered asked = Answered::array();
  const std::vector<JobInput*> inputs = all_inputs_of(job.description);
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    if (inputs[i]->sha256) asked.push_back(to_hex(*inputs[i]->sha256));
    if (asked.empty() || (asked.size() < digests_per_call && i + 1 < inputs.size())) continue;
    const auto answer =
        client.call("input.find", Answered{{"sha256", std::exchange(asked, Answered::array())}});
    if (!answer) return std::nullopt;
    for (const Answered& digest : member(answer->result, "found")) {
      if (digest.is_string()) found.insert(digest.get<std::string>());
    }
  }
  return found;
}

}  // namespace

Result<std::string> upload_text(protocol::Client& client, std::string_view text) {
  const std::string digest = core::to_hex(base::sha256(text));
  // A nexad up to 0.2.0, which would ignore the upload, refuses this call.
  const auto known = client.call("input.find", {{"sha256", Answered::array({digest})}});
  if (!known) return known.error();
  if (!member(known->result, "found").empty()) return digest;
  auto file = base::make_unnamed_file();
  if (!file) return file.error();
  if (!base::write_all(file->get(), text) || ::lseek(file->get(), 0, SEEK_SET) != 0) {
    return base::system_error("write", "a temporary file", errno);
  }
  const auto stored = client.call("input.put", Answered::object(), std::move(*file));
  return stored ? Result<std::string>(digest) : stored.error();
}

Result<void> hash_inputs(PreparedJob& job, const formats::JobFile& file,
                         base::Diagnostics& diagnostics) {
  return for_each_input(job, file, diagnostics, [](JobInput& input, const LocalInput& local) {
    base::Sha256Stream digest;
    const auto read = read_local_input(local, [&](std::string_view bytes) {
      digest.add(bytes);
      return Result<void>();
    });
    return read ? note_digest(input, local.path, digest.finish()) : read;
  });
}

Result<void> send_inputs(protocol::Client& client, PreparedJob& job, const formats::JobFile& file,
                         base::Diagnostics& diagnostics) {
  if (auto hashed = hash_inputs(job, file, diagnostics); !hashed) return hashed;
  auto stored = stored_digests(client, job);
  return for_each_input(job, file, diagnostics, [&](JobInput& input, const LocalInput& local) {
    const bool is_stored = stored && !stored->insert(to_hex(*input.sha256)).second;
    return is_stored ? Result<void>() : upload_input(client, input, local);
  });
}

}  // namespace nexa::cli
