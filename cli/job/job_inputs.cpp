#include "cli/job/job_inputs.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <utility>

#include "base/net/fetch.hpp"
#include "base/os/posix_file.hpp"
#include "base/tree/content_cache.hpp"
#include "base/tree/packed_directory.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/sim/progress.hpp"
#include "formats/job/array_tasks.hpp"
#include "formats/job/job_source.hpp"

namespace nexa::cli {
namespace {

using core::ErrorCode;
using core::JobInput;
using core::make_error;
using core::Result;
namespace fs = std::filesystem;

std::string input_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? std::string() : std::string(value);
}

std::string cache_folder() {
  const std::string given = input_variable("XDG_CACHE_HOME");
  return (given.empty() ? input_variable("HOME") + "/.cache" : given) + "/nexapod";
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

  Result<PreparedJob> run(bool packs, base::Diagnostics& diagnostics) {
    packs_ = packs;
    target_ = &job_.description.inputs;
    for (at_ = 0; at_ < file_.job.inputs.size(); ++at_) {
      auto found = add_any(file_.job.inputs[at_]);
      if (!found && StopSignals::stop_wanted()) return found.error();
      if (!found) diagnostics.add(file_.inputs.at(at_), found.error());
    }
    if (auto found = job_.description.array ? add_tasks() : Result<void>(); !found) {
      if (StopSignals::stop_wanted()) return found.error();
      // An error in a table has its own place.
      if (found.error().where.line > 0) {
        diagnostics.add(found.error());
      } else {
        diagnostics.add(file_.array, found.error());
      }
    }
    if (!diagnostics.ok()) return diagnostics.first_error();
    return std::move(job_);
  }

 private:
  Result<void> add_tasks() {
    core::JobArray& array = *job_.description.array;
    if (auto read = formats::job::read_array_tasks(array, folder_); !read) return read;
    packs_ = true;
    for (core::JobTask& task : array.tasks) {
      target_ = &task.inputs;
      for (const JobInput& input : std::exchange(task.inputs, {})) {
        if (auto found = add_any(input); !found) return found;
      }
    }
    return {};
  }

  Result<void> add_any(const JobInput& input) {
    if (formats::job::is_job_source(input.source) ||
        formats::job::scheme_of(input.source) == "step") {
      add(input, "");  // nexad has the files
      return {};
    }
    return base::is_remote(input.source) ? add_remote(input) : add_local(input);
  }

  void add(JobInput input, std::string path) {
    target_->push_back(std::move(input));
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
      if (names.size() > base::most_packed_files) {
        return make_error(ErrorCode::limit_exceeded,
                          fmt::format("'{}' has more than {} files", path, base::most_packed_files),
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
    if (packs_) {
      add({.name = input.name, .source = input.source, .sha256 = {}, .packed = true}, path);
      job_.files.back().names = std::move(names);
      return {};
    }
    // So many are enough for `find_inputs` to start again.
    names.resize(std::min(names.size(), formats::job::Limits::inputs + 1));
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
  bool packs_ = false;
  std::vector<JobInput>* target_ = nullptr;  ///< the inputs of the job, or of one of its tasks
};

/// As separate inputs, the files would exceed the limit of a description or of an array's size.
bool has_too_many_files(const core::JobDescription& job) {
  constexpr std::uint64_t most_in_an_array = 300'000;
  std::uint64_t tasks = job.array ? formats::job::task_count(*job.array) : 1;
  if (job.array && !job.array->follow.empty()) tasks = formats::job::Limits::array_tasks;
  return job.inputs.size() > formats::job::Limits::inputs ||
         job.inputs.size() * tasks > most_in_an_array;
}

}  // namespace

Result<PreparedJob> find_inputs(const formats::JobFile& file, const std::string& path, bool fetch,
                                const GlobalOptions& options, base::Diagnostics& diagnostics) {
  // Older nodes and agents cannot unpack, so a directory is packed only where it must be.
  auto job = InputFinder(file, path, fetch, options).run(false, diagnostics);
  if (!job || !has_too_many_files(job->description)) return job;
  return InputFinder(file, path, fetch, options).run(true, diagnostics);
}

}  // namespace nexa::cli
