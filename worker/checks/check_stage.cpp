#include "worker/checks/check_stage.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netdb.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <filesystem>
#include <memory>
#include <set>
#include <system_error>
#include <utility>

#include <map>
#include "base/os/atomic_file.hpp"
#include "base/os/read_file.hpp"
#include "isolation/native/capture.hpp"
#include "isolation/native/job_scratch.hpp"
#include "isolation/native/script_text.hpp"
#include "isolation/observe/access.hpp"
#include "isolation/observe/past_view.hpp"
#include "isolation/observe/scratch_results.hpp"
#include "isolation/observe/survey.hpp"
#include "isolation/readings/recording.hpp"
#include "worker/native_queries.hpp"
#include "worker/native_user.hpp"

namespace nexa::worker::checks {
namespace {

/// `Stage::addresses` for the entries of `--nexa-allow-network`.
std::string allowed_addresses(const std::vector<std::string>& entries) {
  std::string records;
  for (const std::string& entry : entries) {
    const bool has_port =
        entry.find(':') != std::string::npos && entry.find(':') == entry.rfind(':');
    const std::string host = has_port ? entry.substr(0, entry.find(':')) : entry;
    const std::string port = has_port ? ' ' + entry.substr(entry.find(':') + 1) : "";
    if (entry == "all") return entry + '\0';
    addrinfo* first = nullptr;
    if (::getaddrinfo(host.c_str(), nullptr, nullptr, &first) != 0) continue;
    const std::unique_ptr<addrinfo, void (*)(addrinfo*)> found(first, ::freeaddrinfo);
    for (const addrinfo* one = first; one != nullptr; one = one->ai_next) {
      std::array<char, NI_MAXHOST> address{};
      ::getnameinfo(one->ai_addr, one->ai_addrlen, address.data(), address.size(), nullptr, 0,
                    NI_NUMERICHOST);
      records += address.data() + port + '\0';
    }
  }
  return records;
}

std::string environment_records(const isolation::observe::Launch& launch) {
  std::map<std::string, std::string> variables = launch.variables;
  // With these, a replica would write to the job's own log.
  std::erase_if(variables, [](const auto& one) { return one.first.starts_with("SLURM_NEXA_"); });
  variables[isolation::native::directory_variable] = launch.directory;
  if (!launch.input.empty()) variables[isolation::native::stdin_variable] = launch.input;
  variables["LD_PRELOAD"] = isolation::readings::with_library(
      variables["LD_PRELOAD"], isolation::readings::directory_beside(script_in_view()));
  return to_records(variables);
}

bool has_word(const std::string& text, const std::string& word) {
  const auto is_in_word = [&](std::size_t at) {
    return at < text.size() && (std::isalnum(static_cast<unsigned char>(text[at])) != 0 ||
                                text[at] == '-' || text[at] == '_');
  };
  for (std::size_t at = 0; (at = text.find(word, at)) != std::string::npos; ++at) {
    if (!is_in_word(at - 1) && !is_in_word(at + word.size())) return true;
  }
  return false;
}

/// Lets the script read its own log under the name of the job's.
void link_logs(const isolation::native::View& view, const isolation::observe::JobTrace& trace,
               const isolation::observe::BlobDirectory& blobs) {
  const isolation::observe::Launch& launch = trace.launch;
  if (const std::string earlier = earlier_log(trace, blobs); !earlier.empty()) {
    const isolation::native::FileEntry entry{.kind = isolation::native::FileKind::file,
                                             .mode = 0600};
    static_cast<void>(
        isolation::native::copy_entry(earlier, view.main_stage().log(view.replica, "stdout"), entry)
            .has_value());
  }
  for (const auto& [stream, path] :
       {std::pair("stdout", &launch.output), {"stderr", &launch.errors}}) {
    const std::string log = view.main_stage().log(view.replica, stream);
    const base::FileDescriptor created(::open(log.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    [[maybe_unused]] const bool is_linked =
        !path->empty() &&
        ::link(log.c_str(), isolation::observe::copy_of(view, *path).c_str()) == 0;
  }
}

/// The directories that the site made for the job, and that the replica would not find.
std::set<std::string> gone_scratch(const isolation::observe::JobTrace& trace,
                                   const std::string& scratch_name) {
  namespace native = isolation::native;
  const std::string job = trace.launch.variable("SLURM_JOB_ID");
  const std::set<std::string>& existed = trace.survey.entries;
  const auto is_gone = [](const std::string& path) {
    return !path.empty() && native::entry_at(path).kind == native::FileKind::deleted;
  };
  std::set<std::string> paths;
  isolation::observe::IgnoredPaths ignored(trace.launch.directory, "");
  for (const std::string& path : existed) {
    const auto holds = [&](const std::string& top) { return path.starts_with(top + '/'); };
    if (std::any_of(native::temporary_directories.begin(), native::temporary_directories.end(),
                    holds) &&
        ignored.is_temporary(path))
      paths.insert(path);
  }
  for (const std::string& named : isolation::observe::named_paths(trace.launch)) {
    std::error_code error;
    std::string path = std::filesystem::weakly_canonical(named, error);
    if (path.ends_with('/')) path.pop_back();
    const std::string top = native::directory_of_job(path, job);
    if (!trace.survey.listed.contains(path) || !is_gone(path)) continue;
    const auto next = existed.lower_bound(path + '/');
    const bool was_empty = next == existed.end() || !next->starts_with(path + '/');
    if (is_gone(top)) paths.insert(top);
    if (!is_gone(top) && !was_empty) continue;
    for (const std::string& directory : trace.survey.listed) {
      if (native::is_within(directory, path)) paths.insert(directory);
    }
  }
  for (const std::string& directory : trace.written_directories) {
    const std::string top = native::directory_of_job(directory, job);
    if (!is_gone(top) || native::can_stage_in(isolation::observe::parent_of(top))) continue;
    const auto found = native::JobScratch::find(top, job, trace.launch.user,
                                                native::owner_of_scratch(scratch_name));
    if (found && !found->counterpart.empty()) paths.insert(top);
  }
  return paths;
}

}  // namespace

std::string earlier_log(const isolation::observe::JobTrace& trace,
                        const isolation::observe::BlobDirectory& blobs) {
  const auto earlier = trace.before.find(trace.launch.output);
  return earlier == trace.before.end() ? std::string() : blobs.find(earlier->second.digest);
}

std::string script_in_view() {
  return std::string(isolation::native::input_path) + "/slurm_script";
}

core::Result<isolation::native::View> prepare_check(isolation::native::View view,
                                                    const isolation::observe::JobTrace& trace,
                                                    const isolation::observe::BlobDirectory& blobs,
                                                    const std::string& scratch_name,
                                                    ViewNeeds needs) {
  ::umask(S_IRWXG | S_IRWXO);
  const isolation::native::Stage stage = view.main_stage();
  const std::uint32_t replica = view.replica;
  const std::string input = stage.input(replica);
  if (auto made = base::make_folders(input); !made) return made.error();
  const auto script =
      base::read_file(blobs.find(trace.script), 4 * isolation::native::largest_script_bytes);
  if (!script) return script.error();
  std::map<std::string, std::string> files{
      {stage.environment(), environment_records(trace.launch)},
      {input + "/slurm_script", *script},
      {stage.refusals(replica), ""},
      {stage.blocked(replica), ""},
      {stage.started(replica), std::to_string(trace.started_ns) + '\0'},
      {stage.addresses(replica), allowed_addresses(trace.launch.network)}};
  if (trace.launch.output == trace.launch.errors) files[stage.named_log("stdout")];
  for (const auto& [directory, clock] : trace.survey.clocks)
    files[stage.clocks(replica)] += directory + '\0' + std::to_string(clock.started_ns) + '\0';
  for (const std::string& path : gone_scratch(trace, scratch_name))
    needs.job_scratch.push_back(path);
  isolation::native::record_job_scratch(view, trace.launch.variable("SLURM_JOB_ID"), scratch_name,
                                        needs.job_scratch);
  for (const auto& [path, text] : files) {
    const base::FileDescriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, S_IRWXU));
    if (!file.is_open() || !base::write_all(file.get(), text))
      return base::system_error("write", path, errno);
  }
  const auto is_used = [&](const std::string& name) {
    return trace.programs.contains(name) || (name != "srun" && has_word(*script, name));
  };
  if (auto written = write_stand_ins(input + isolation::native::wrappers_name, is_used); !written)
    return written.error();
  ::umask(0);
  // The job may have found files in a TMPDIR of the user's.
  if (const std::string tmpdir = isolation::observe::lasting_tmpdir(trace.launch); !tmpdir.empty())
    needs.further.push_back(tmpdir + "/.");
  auto built = isolation::observe::build_past_view(std::move(view), trace, blobs, needs.further);
  if (built) link_logs(*built, trace, blobs);
  return built;
}

}  // namespace nexa::worker::checks
