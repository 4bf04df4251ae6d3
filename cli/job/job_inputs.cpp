#include "cli/job/job_inputs.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/net/fetch.hpp"
#include "base/os/posix_file.hpp"
#include "base/text/hex.hpp"
#include "base/tree/content_cache.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/sim/progress.hpp"
#include "formats/job/job_source.hpp"

namespace nexa::cli {
namespace {

using core::ErrorCode;
using core::JobInput;
using core::make_error;
using core::Result;
namespace fs = std::filesystem;

constexpr std::size_t most_files_of_a_folder = 100'000;

std::string input_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? std::string() : std::string(value);
}

std::string cache_folder() {
  const std::string given = input_variable("XDG_CACHE_HOME");
  return (given.empty() ? input_variable("HOME") + "/.cache" : given) + "/nexapod";
}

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

class InputFinder {
 public:
  InputFinder(const formats::JobFile& file, const std::string& path, bool fetch,
              const GlobalOptions& options)
      : file_(file),
        folder_(fs::path(path).parent_path().string()),
        fetch_(fetch),
        options_(options) {
    job_.description = file.job;
    job_.description.inputs.clear();
  }

  Result<PreparedJob> run(base::Diagnostics& diagnostics) {
    for (at_ = 0; at_ < file_.job.inputs.size(); ++at_) {
      const JobInput& input = file_.job.inputs[at_];
      if (formats::job::is_job_source(input.source)) {
        add(input, "");  // nexad has the files
        continue;
      }
      auto found = base::is_remote(input.source) ? add_remote(input) : add_local(input);
      if (!found && StopSignals::stop_wanted()) return found.error();
      if (!found) diagnostics.add(file_.inputs.at(at_), found.error());
    }
    if (!diagnostics.ok()) return diagnostics.first_error();
    return std::move(job_);
  }

 private:
  void add(JobInput input, std::string path) {
    job_.description.inputs.push_back(std::move(input));
    job_.files.push_back({.path = std::move(path), .input = at_});
  }

  Result<void> add_remote(const JobInput& input) {
    if (!input.sha256) {
      return make_error(ErrorCode::invalid_argument,
                        "'" + input.source + "' is a remote input without a checksum",
                        "add its sha256, so that all replicas read the same data");
    }
    if (!fetch_) {
      add(input, "");
      return {};
    }
    if (!cache_) {
      auto cache = base::ContentCache::open(cache_folder());
      if (!cache) return cache.error();
      cache_ = *std::move(cache);
    }
    if (!cache_->find(*input.sha256) && !options_.quiet) {
      fmt::print(stderr, "note: fetching {}\n", shown(input.source));
    }
    DownloadMeter meter(options_);
    const auto progress = [&](const base::FetchProgress& now) {
      if (!now.retry.empty() && !options_.quiet) meter.note(shown(now.retry));
      meter.update(now.bytes, now.of);
      return !StopSignals::stop_wanted();
    };
    const base::FetchLimits limits = base::fetch_limits_from_environment();
    if (auto done = base::fetch(input.source, *input.sha256, *cache_, limits, progress); !done) {
      return done;
    }
    const auto path = cache_->find(*input.sha256);
    if (!path) {
      return make_error(ErrorCode::io,
                        "'" + input.source + "' disappeared from the cache after download",
                        "another program is deleting files in " + cache_folder());
    }
    add(input, *path);
    return {};
  }

  Result<void> add_local(const JobInput& input) {
    const std::string path = input.source.starts_with('/') || folder_.empty()
                                 ? input.source
                                 : folder_ + '/' + input.source;
    struct stat status {};
    if (::stat(path.c_str(), &status) != 0) {
      return base::system_error("open the input", path, errno);
    }
    if (S_ISDIR(status.st_mode)) return add_folder(input, path);
    JobInput file = input;
    file.executable = input.executable || (status.st_mode & S_IXUSR) != 0;
    add(std::move(file), path);
    return {};
  }

  Result<void> add_folder(const JobInput& input, const std::string& path) {
    if (input.sha256) {
      return make_error(ErrorCode::invalid_argument,
                        "the directory '" + path + "' has a sha256, which applies only to files",
                        "list its files individually to pin them");
    }
    std::vector<std::string> names;
    std::error_code failure;
    fs::recursive_directory_iterator each(path, failure);
    for (; !failure && each != fs::recursive_directory_iterator(); each.increment(failure)) {
      if (each->is_directory(failure) && !each->is_symlink(failure)) continue;
      names.push_back(each->path().lexically_relative(path).generic_string());
      if (names.size() > most_files_of_a_folder) {
        return make_error(ErrorCode::limit_exceeded,
                          fmt::format("'{}' has more than {} files", path, most_files_of_a_folder),
                          "pack them into an archive that the job unpacks");
      }
    }
    if (failure) return base::system_error("read the directory", path, failure.value());
    if (names.empty()) {
      return make_error(ErrorCode::invalid_argument,
                        "the directory '" + path + "' contains no files",
                        "if the job needs an empty directory, create it in the job");
    }
    std::sort(names.begin(), names.end());
    for (const std::string& name : names) {
      const std::string below = path + '/' + name;
      struct stat status {};
      if (::stat(below.c_str(), &status) != 0) {
        return base::system_error("open the input", below, errno);
      }
      if (!S_ISREG(status.st_mode)) {
        return make_error(ErrorCode::unsupported,
                          "'" + below + "' is neither a file nor a link to one",
                          "remove it, or list its target as a separate input");
      }
      add({.name = input.name + '/' + name,
           .source = input.source + '/' + name,
           .sha256 = {},
           .executable = (status.st_mode & S_IXUSR) != 0},
          below);
    }
    return {};
  }

  const formats::JobFile& file_;
  std::string folder_;  ///< of the job file; empty: the current one
  bool fetch_;
  const GlobalOptions& options_;
  PreparedJob job_;
  std::optional<base::ContentCache> cache_;
  std::size_t at_ = 0;
};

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

Result<void> send_input(protocol::Client& client, JobInput& input, const std::string& path) {
  auto file = open_input(path);
  if (!file) return std::move(file).error();
  struct stat status {};
  if (::fstat(file->get(), &status) != 0) return base::system_error("stat", path, errno);
  const auto answer =
      client.call("input.put", Answered{{"bytes", status.st_size}}, *std::move(file));
  if (!answer) return answer.error();
  const auto digest = base::digest_of_hex(text_in(answer->result, "sha256"));
  if (!digest) {
    return make_error(ErrorCode::corrupt,
                      "invalid response from nexad: missing SHA-256 of '" + path + "'");
  }
  return note_digest(input, path, *digest);
}

/// Does something with each input.
template <class Do>
Result<void> for_each_input(PreparedJob& job, const formats::JobFile& file,
                            base::Diagnostics& diagnostics, Do what) {
  for (std::size_t i = 0; i < job.files.size(); ++i) {
    auto done = what(job.description.inputs[i], job.files[i].path);
    if (done) continue;
    // A connection that was lost, and a signal, are no fault of the input.
    if (done.error().code == ErrorCode::unreachable || StopSignals::stop_wanted()) return done;
    diagnostics.add(file.inputs.at(job.files[i].input), done.error());
  }
  if (!diagnostics.ok()) return diagnostics.first_error();
  return {};
}

}  // namespace

Result<PreparedJob> find_inputs(const formats::JobFile& file, const std::string& path, bool fetch,
                                const GlobalOptions& options, base::Diagnostics& diagnostics) {
  return InputFinder(file, path, fetch, options).run(diagnostics);
}

Result<void> send_inputs(protocol::Client& client, PreparedJob& job, const formats::JobFile& file,
                         base::Diagnostics& diagnostics) {
  return for_each_input(job, file, diagnostics, [&](JobInput& input, const std::string& path) {
    return path.empty() ? Result<void>{} : send_input(client, input, path);
  });
}

Result<void> hash_inputs(PreparedJob& job, const formats::JobFile& file,
                         base::Diagnostics& diagnostics) {
  return for_each_input(job, file, diagnostics,
                        [](JobInput& input, const std::string& path) -> Result<void> {
                          if (path.empty()) return {};  // pinned, or from another job
                          const auto digest = base::sha256_file(path);
                          if (!digest) return digest.error();
                          return note_digest(input, path, *digest);
                        });
}

}  // namespace nexa::cli
