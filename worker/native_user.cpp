#include "worker/native_user.hpp"

#include <grp.h>
#include <pwd.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <string_view>
#include <utility>
#include <vector>

#include "base/os/posix_file.hpp"
#include "base/os/subprocess.hpp"
#include "base/text/name_list.hpp"
#include "core/model/gpu_variables.hpp"
#include "isolation/native/acting_as.hpp"
#include "isolation/native/records.hpp"

namespace nexa::worker {
namespace {

using core::Result;

bool starts_with_any(std::string_view name, std::initializer_list<std::string_view> prefixes) {
  return std::any_of(prefixes.begin(), prefixes.end(),
                     [&](std::string_view prefix) { return name.starts_with(prefix); });
}

bool names_gpus(std::string_view name) {
  return std::count(core::gpu_variables.begin(), core::gpu_variables.end(), name) != 0;
}

/// It describes the allocation or the step of the submitting job, or asks for verification again.
bool is_of_submitter(std::string_view name) {
  return names_gpus(name) || name.find("SPANK_OPTION_nexapod") != std::string_view::npos ||
         starts_with_any(name, {"SLURM_SPANK_NEXA_", "SLURM_MEM_PER_NODE", "SLURM_MEM_PER_CPU",
                                "SLURM_STEP", "SLURM_SRUN_COMM_", "SLURM_CPU_BIND",
                                "SLURM_JOB_GPUS", "SLURM_LAUNCH_NODE", "SLURM_RESTART_COUNT",
                                "SLURM_NEXA_STDOUT", "SLURM_NEXA_STDERR", "PMI_", "PMIX_"});
}

/// It describes the job as its user knows it, so it is the same for all replicas.
bool is_of_user(std::string_view name) {
  return starts_with_any(name, {"SLURM_JOB_NAME", "SLURM_SUBMIT_", "SLURM_JOB_ID", "SLURM_JOBID",
                                "SLURM_ARRAY_", "SLURM_EXPORT_ENV"});
}

/// slurmstepd sets these only after the SPANK plugin has started the replica, so the exported ones
/// describe the node of the submitting job.
void describe_node(const std::string& node, const ReplicaJob& job, Variables& variables) {
  std::array<char, HOST_NAME_MAX + 1> host{};
  ::gethostname(host.data(), host.size() - 1);
  const std::string cpus = variables["SLURM_JOB_CPUS_PER_NODE"];  // such as `4(x2),1`
  const Variables own{{"SLURMD_NODENAME", node},
                      {"HOSTNAME", host.data()},
                      {"SLURM_TOPOLOGY_ADDR", node},
                      {"SLURM_TOPOLOGY_ADDR_PATTERN", "node"},
                      {"SLURM_CPUS_ON_NODE", cpus.substr(0, cpus.find_first_of("(,"))},
                      {"SLURM_TASK_PID", std::to_string(::getpid())}};
  for (const auto& [name, value] : own) {
    if (!job.variables.contains(name)) variables[name] = value;
  }
}

/// A job file exports nothing, so its replicas start as a login would.
Variables job_file_environment(const ReplicaJob& job, const protocol::ReplicaTask& task) {
  const std::string cores = std::to_string(task.limits.cores);
  return {{"PATH", "/usr/local/bin:/usr/bin:/bin"},
          {"HOME", job.home},
          {"USER", job.user_name},
          {"LOGNAME", job.user_name},
          {"LC_ALL", "C.UTF-8"},
          {"NEXA_INPUT", isolation::native::input_path},
          {"NEXA_CORES", cores},
          {"OMP_NUM_THREADS", cores},
          {"SRUN_CPUS_PER_TASK", cores}};
}

}  // namespace

Result<ReplicaJob> this_replica_job() {
  ReplicaJob job;
  Variables own;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    std::string_view text = *entry;
    Variables& into = text.starts_with(isolation::native::step_prefix) ? job.variables : own;
    if (&into != &own) text.remove_prefix(isolation::native::step_prefix.size());
    const std::size_t equals = text.find('=');
    if (equals != std::string_view::npos)
      into.emplace(text.substr(0, equals), text.substr(equals + 1));
  }
  job.scratch = own[isolation::native::scratch_variable];
  job.task_prolog = own[isolation::native::task_prolog_variable];
  if (job.scratch.empty()) {
    return core::make_error(core::ErrorCode::unsupported,
                            "native replicas need the SPANK plugin of the same release as nexad");
  }
  job.user.uid =
      static_cast<uid_t>(std::strtoul(own[isolation::native::uid_variable].c_str(), nullptr, 10));
  job.user.gid =
      static_cast<gid_t>(std::strtoul(own[isolation::native::gid_variable].c_str(), nullptr, 10));
  // NOLINTNEXTLINE(concurrency-mt-unsafe): an executor has one thread.
  const passwd* const entry = ::getpwuid(job.user.uid);
  if (entry == nullptr) {
    return core::make_error(core::ErrorCode::unsupported,
                            "this node has no user with the UID " + std::to_string(job.user.uid));
  }
  job.user_name = entry->pw_name;
  job.home = entry->pw_dir;
  int count = 64;
  do {
    job.user.groups.resize(static_cast<std::size_t>(count));
  } while (::getgrouplist(job.user_name.c_str(), job.user.gid, job.user.groups.data(), &count) < 0);
  job.user.groups.resize(static_cast<std::size_t>(count));
  return job;
}

Result<void> become(const isolation::native::JobUser& user) {
  const bool is_done = isolation::native::take_groups(user.groups) &&
                       ::setresgid(user.gid, user.gid, user.gid) == 0 &&
                       ::setresuid(user.uid, user.uid, user.uid) == 0;
  return is_done ? Result<void>() : base::system_error("become", "the job's user", errno);
}

Result<void> run_as(const isolation::native::JobUser& user,
                    const std::function<Result<void>()>& work) {
  const auto answer = ask_as(user, [&]() -> Result<std::string> {
    if (auto done = work(); !done) return done.error();
    return std::string();
  });
  return answer ? Result<void>() : answer.error();
}

Result<std::string> ask_as(const isolation::native::JobUser& user,
                           const std::function<Result<std::string>()>& work) {
  const base::FileDescriptor report(::memfd_create("nexapod", MFD_CLOEXEC));
  if (!report.is_open()) return base::system_error("create", "a file in memory", errno);
  const auto child = base::run_in_child("a helper of the replica", [&] {
    ::umask(0);  // copies get the mode of their originals
    const auto became = become(user);
    const auto done = became ? work() : became.error();
    if (done) return base::write_all(report.get(), *done) ? 0 : 1;
    base::write_all(report.get(), static_cast<char>(done.error().code) + done.error().message);
    return 1;
  });
  if (!child) return child.error();
  const bool has_succeeded = child->wait() == 0;
  constexpr off_t most_bytes = off_t{4} << 20;
  std::string text(static_cast<std::size_t>(
                       std::clamp<off_t>(::lseek(report.get(), 0, SEEK_END), 0, most_bytes)),
                   '\0');
  const ssize_t size = ::pread(report.get(), text.data(), text.size(), 0);
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  if (has_succeeded) return text;
  if (size <= 0) return core::make_error(core::ErrorCode::io, "a helper of the replica was killed");
  return core::make_error(static_cast<core::ErrorCode>(text[0]), text.substr(1));
}

std::string to_records(const Variables& variables) {
  std::string records;
  for (const auto& [name, value] : variables)
    records.append(name).append("=").append(value).push_back('\0');
  return records;
}

Variables variables_in(const std::vector<std::string>& records) {
  Variables variables;
  for (const std::string& record : records) {
    const std::size_t equals = record.find('=');
    if (!record.empty()) variables[record.substr(0, equals)] = record.substr(equals + 1);
  }
  return variables;
}

Variables read_variables(const std::string& file) {
  return variables_in(isolation::native::read_records(file));
}

Variables script_environment(Variables exported, const ReplicaJob& job,
                             const protocol::ReplicaTask& task) {
  const isolation::native::View& view = task.native->view;
  Variables variables = view.has_snapshot ? std::move(exported) : job_file_environment(job, task);
  std::erase_if(variables, [](const auto& variable) { return is_of_submitter(variable.first); });
  for (const auto& [name, value] : job.variables) {
    const bool is_of_allocation =
        name.starts_with("SLURM") || names_gpus(name) || name == "HOSTNAME";
    if (is_of_allocation && !(view.has_snapshot && is_of_user(name))) variables[name] = value;
  }
  describe_node(task.node_name, job, variables);
  for (const auto& [name, value] : task.environment) variables[name] = value;
  if (const auto own = job.variables.find("SLURM_JOB_ID"); own != job.variables.end()) {
    variables[isolation::native::replica_job_variable] = own->second;
    variables[isolation::native::submitting_job_variable] = variables["SLURM_JOB_ID"];
  }
  // Any other directory is read-only, or does not exist in the private /tmp.
  const std::string& temporary = variables["TMPDIR"];
  if (temporary != "/var/tmp" && temporary != "/dev/shm") variables["TMPDIR"] = "/tmp";
  return variables;
}

void set_environment(const Variables& variables) {
  // NOLINTBEGIN(concurrency-mt-unsafe): this process has one thread.
  ::clearenv();
  for (const auto& [name, value] : variables) ::setenv(name.c_str(), value.c_str(), 1);
  // NOLINTEND(concurrency-mt-unsafe)
}

void apply_limits(const Variables& environment) {
  const auto mask = environment.find("SLURM_UMASK");
  ::umask(mask == environment.end()
              ? S_IWGRP | S_IWOTH
              : static_cast<mode_t>(std::strtoul(mask->second.c_str(), nullptr, 8)));
  for (const auto& [name, resource] : {std::pair("CPU", RLIMIT_CPU),
                                       {"FSIZE", RLIMIT_FSIZE},
                                       {"DATA", RLIMIT_DATA},
                                       {"STACK", RLIMIT_STACK},
                                       {"CORE", RLIMIT_CORE},
                                       {"NPROC", RLIMIT_NPROC},
                                       {"NOFILE", RLIMIT_NOFILE},
                                       {"MEMLOCK", RLIMIT_MEMLOCK},
                                       {"RSS", RLIMIT_RSS},
                                       {"AS", RLIMIT_AS}}) {
    const auto found = environment.find(std::string("SLURM_RLIMIT_") + name);
    rlimit limit{};
    if (found == environment.end() || ::getrlimit(resource, &limit) != 0) continue;
    // `U` marks a limit that the user has asked to propagate.
    const char* const digits = found->second.c_str() + (found->second.starts_with('U') ? 1 : 0);
    limit.rlim_cur = std::min<rlim_t>(std::strtoull(digits, nullptr, 10), limit.rlim_max);
    ::setrlimit(resource, &limit);
  }
}

std::vector<std::string> ReplicaJob::node_names(const std::string& own) const {
  const auto nodes = variables.find("SLURM_JOB_NODELIST");
  return base::expand_names(nodes == variables.end() ? own : nodes->second, 100'000)
      .value_or(std::vector<std::string>());
}

}  // namespace nexa::worker
