#include <sys/random.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <set>
#include <system_error>
#include <variant>

#include "base/crypto/key_file.hpp"
#include "base/crypto/secrets.hpp"
#include "base/crypto/sha256.hpp"
#include "base/os/boot_id.hpp"
#include "base/os/read_file.hpp"
#include "base/tree/output_tree.hpp"
#include "base/tree/tree_copy.hpp"
#include "formats/hardware/control_kernels.hpp"
#include "formats/job/output_patterns.hpp"
#include "isolation/sandbox/job_sandbox.hpp"
#include "isolation/sandbox/oci_image.hpp"
#include "isolation/sandbox/software_digest.hpp"
#include "protocol/control_job.hpp"
#include "protocol/replica_task.hpp"
#include "validator/commit.hpp"
#include "verify/attest/dsse.hpp"
#include "worker/cancellation.hpp"
#include "worker/core_sweep.hpp"
#include "worker/executor.hpp"
#include "worker/failed_files.hpp"
#include "worker/gpu_assignment.hpp"
#include "worker/native_replica.hpp"
#include "worker/output_paths.hpp"
#include "worker/replica_failure.hpp"
#include "worker/replica_fault.hpp"
#include "worker/replica_folder.hpp"
#include "worker/replica_inputs.hpp"
#include "worker/result_statement.hpp"
#include "worker/result_subjects.hpp"
#include "worker/timed_puzzles.hpp"

namespace nexa::worker {
namespace {

namespace fs = std::filesystem;
using core::Result;
using core::VirtualFault;

constexpr std::size_t most_task_bytes = std::size_t{64} << 20;

/// The two files of a result, as they will be.
struct HandedIn {
  std::string commit;
  std::string reveal;
};
using Ending = std::variant<HandedIn, protocol::ReplicaFailure>;

isolation::JobSandboxLimits sandbox_limits(const protocol::TaskLimits& limits) {
  const core::Duration longest = limits.wall + isolation::grace_period(limits.wall);
  const auto wall_s = std::chrono::ceil<std::chrono::seconds>(longest).count();
  isolation::JobSandboxLimits out;
  out.wall = limits.wall;
  // More than this it can only use with more cores than it has asked for.
  out.cpu_s = static_cast<std::uint64_t>(wall_s + 1) * std::max(limits.cores, 1U);
  out.memory_bytes = limits.memory_bytes;
  out.disk_bytes = limits.disk_bytes;
  // The kernel takes about 1 KiB of memory for a file of any length, which nothing else counts.
  out.files =
      std::min<std::uint64_t>(limits.files, (limits.memory_bytes + limits.disk_bytes) >> 10U);
  out.processes = limits.processes;
  out.log_bytes = limits.log_bytes;
  return out;
}

/// Slurm ends a job by a signal to all of its processes, and this one may get it last.
constexpr core::Duration patience_with_signals{200'000};

/// What a shell says of a program that a signal has ended is a status above 128.
core::Duration patience_after(const isolation::SandboxedRun& outcome) {
  constexpr int ended_by_signal = 128;
  const bool by_signal =
      outcome.end == isolation::JobEnd::signalled ||
      (outcome.end == isolation::JobEnd::exited && outcome.status > ended_by_signal);
  return by_signal ? patience_with_signals : core::Duration{};
}

std::string absolute_copy_from(const protocol::ReplicaTask& task, const std::string& folder) {
  if (task.copy_from.empty() || task.copy_from.front() == '/') return task.copy_from;
  return (fs::path(folder).parent_path() / task.copy_from).string();
}

isolation::JobRun run_of(const protocol::ReplicaTask& task, const ReplicaFolder& folder,
                         const isolation::OciImage& image, const GpuAssignment& gpus,
                         int cancel_fd) {
  const std::string cores = std::to_string(task.limits.cores);
  isolation::JobRun run{.command = task.command,
                        .script = task.script,
                        .environment = image.environment,
                        .inputs = {},
                        .root = image.root,
                        .limits = sandbox_limits(task.limits),
                        .network = task.network,
                        .output_file = folder.file("stdout"),
                        .error_file = folder.file("stderr"),
                        .cancel_fd = cancel_fd,
                        .used = {folder.path()},
                        .software = task.software,
                        .secrets = {task.node_key_file, folder.path()},
                        .outputs = declared_outputs(task)};
  // Of two values of one name, the later one holds.
  const auto add = [&run](const auto& more) {
    run.environment.insert(run.environment.end(), more.begin(), more.end());
  };
  add(std::initializer_list<std::pair<std::string, std::string>>{
      {"NEXA_JOB_ID", task.invocation.job},
      {"NEXA_CORES", cores},
      {"NEXA_MEMORY_KIB", std::to_string(task.limits.memory_bytes >> 10U)},
      {"NEXA_INPUT", "/input"},
      {"OMP_NUM_THREADS", cores},
      {"OPENBLAS_NUM_THREADS", cores},
      {"MKL_NUM_THREADS", cores}});
  add(task.environment);
  run.devices = gpus.devices;
  add(gpus.environment);
  if (!task.copy_from.empty()) run.used.push_back(absolute_copy_from(task, folder.path()));
  return run;
}

core::Time time_now() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return core::Time{std::chrono::duration_cast<core::Duration>(now)};
}

class Executor {
 public:
  Executor(const ReplicaFolder& folder, const protocol::ReplicaTask& task)
      : folder_(folder), task_(task) {}

  Ending execute() {
    if (auto ready = prepare_sources(task_); !ready) return failure_of_input(ready.error());
    if (!task_.container.empty()) {
      auto provided =
          isolation::provide_image(task_.images, task_.container, cancellation_.descriptor());
      if (cancellation_.within({})) return failure_by_cancellation();
      if (!provided) return failure_of_image(provided.error());
      image_ = std::move(*provided);
    }
    fault_ = fault_of(task_);
    if (task_.native) return run_native();
    auto key = base::read_key_file(task_.node_key_file);
    if (!key) return failure_of_node(key.error());
    if (const auto seed = protocol::control_seed_of(task_.command)) {
      return run_control(*seed, key->signing_key());
    }
    const auto gpus = assign_gpus(task_, folder_, cancellation_);
    if (!gpus)
      return cancellation_.within({}) ? failure_by_cancellation() : failure_of_node(gpus.error());
    return run_sandboxed(run_of(task_, folder_, image_, *gpus, cancellation_.descriptor()),
                         key->signing_key());
  }

 private:
  core::Result<void> identify_software(const isolation::JobRun& run) {
    for (const isolation::SoftwareDirectory& software : run.software) {
      const auto opened = isolation::open_software(software, run.secrets);
      if (!opened) return opened.error();
      const auto digest = isolation::software_digest(opened->real_path, task_.images);
      if (!digest) return digest.error();
      software_.push_back({.name = "software:" + software.path,
                           .uri = "file://" + opened->real_path,
                           .sha256 = *digest});
    }
    return {};
  }

  Ending run_sandboxed(isolation::JobRun run, const base::SigningKey& key) {
    const SandboxInputs inputs(folder_.file("unpacked"));
    auto staged = inputs.provide(task_.inputs);
    if (!staged) return failure_of_source(staged.error());
    run.inputs = std::move(*staged);
    if (auto known = identify_software(run); !known) return failure_of_source(known.error());
    auto ran = isolation::run_job_sandboxed(run);
    if (!ran && cancellation_.within(patience_with_signals)) return failure_by_cancellation();
    if (!ran) return failure_of_source(ran.error());
    // Again, since the job may have read them hours after its start.
    if (auto verified = verify_inputs(task_); !verified) return failure_of_input(verified.error());
    if (auto verified = task_.container.empty() ? Result<void>() : isolation::verify_image(image_);
        !verified)
      return failure_of_node(verified.error());
    const isolation::SandboxedRun& outcome = ran->outcome;
    if (outcome.end != isolation::JobEnd::exited || outcome.status != 0) {
      if (cancellation_.within(patience_after(outcome))) return failure_by_cancellation();
      keep_failed_files(task_, ran->stage.work(), folder_.file("outputs"));
      return failure_of_job(outcome, task_.limits);
    }
    return collect_or_clear(ran->stage.work(), outcome, key);
  }

  Ending collect_or_clear(const std::string& work, const isolation::SandboxedRun& outcome,
                          const base::SigningKey& key) {
    Ending ending = collect(work, outcome, key);
    if (auto* const failure = std::get_if<protocol::ReplicaFailure>(&ending)) {
      failure->usage = outcome.usage;
      std::error_code ignored;
      fs::remove_all(folder_.file("outputs"), ignored);
      if (failure->how == protocol::FailedHow::output_missing && !task_.native) {
        keep_failed_files(task_, work, folder_.file("outputs"));
      }
    }
    return ending;
  }

  Ending run_native() {
    const std::string work = folder_.file("work");
    const auto job = this_replica_job();
    if (!job) return failure_of_node(job.error());
    auto ran = run_native_replica(task_, folder_, work, cancellation_.descriptor(), *job);
    if (auto* const failure = std::get_if<protocol::ReplicaFailure>(&ran)) {
      return cancellation_.within({}) ? failure_by_cancellation() : std::move(*failure);
    }
    const isolation::SandboxedRun& outcome = std::get<isolation::SandboxedRun>(ran);
    if (outcome.end != isolation::JobEnd::exited || outcome.status != 0) {
      const bool is_late = outcome.end == isolation::JobEnd::wall_limit;
      if (!is_late && cancellation_.within(patience_after(outcome)))
        return failure_by_cancellation();
      return failure_of_native_job(outcome, task_);
    }
    const auto key = base::read_key_file(task_.node_key_file);
    if (!key) return failure_of_node(key.error());
    Ending ending = collect_or_clear(work, outcome, key->signing_key());
    std::error_code ignored;
    fs::remove_all(work, ignored);
    return ending;
  }

  /// The kernels are nexad's own code and read nothing but the seed, so they need no sandbox.
  Ending run_control(const core::Digest& seed, const base::SigningKey& key) {
    isolation::SandboxedRun outcome;
    outcome.started = time_now();
    const auto sweep = protocol::sweep_of(task_.command);
    const auto timed = protocol::timed_control_of(task_.command);
    const auto is_over = [&] {
      return cancellation_.within({}) ||
             (timed && time_now() - outcome.started > task_.limits.wall);
    };
    reading_ = read_machine();
    const auto answer = sweep && task_.tests ? screen_node(*sweep, task_, is_over,
                                                           cancellation_.descriptor(), *reading_)
                        : sweep              ? sweep_cores(*sweep, task_, is_over, &reading_->round)
                        : timed              ? solve_puzzles(*timed, task_.limits.cores, is_over)
                                             : formats::run_control_kernels(seed);
    if (!answer) return failure_by_cancellation();
    if (sweep && fault_ == VirtualFault::flips) fault_ = VirtualFault::none;  // drawn in each round
    if (sweep && fault_ == VirtualFault::slow) reading_->round += task_.misbehaviour.delay;
    const core::Duration wall = std::max(time_now() - outcome.started, core::Duration{});
    outcome.usage.wall_us = outcome.usage.core_us = static_cast<std::uint64_t>(wall.count());
    const std::string work = folder_.file("work");
    std::error_code ignored;  // writing reports it
    fs::create_directory(work, ignored);
    const auto written = write_record(work + '/' + protocol::control_output, *answer);
    Ending ending = written ? collect(work, outcome, key) : failure_of_node(written.error());
    fs::remove_all(work, ignored);
    return ending;
  }

  /// Copies the outputs and hashes the copy, so that what is kept is what was hashed.
  Ending collect(const std::string& work, const isolation::SandboxedRun& outcome,
                 const base::SigningKey& key) {
    std::set<std::string> declared;
    const std::string outputs = folder_.file("outputs");
    for (const protocol::TaskOutput& output : task_.outputs) {
      if (task_.native && output.path == ".") {
        std::error_code ignored;
        for (const auto& entry : fs::directory_iterator(work, ignored)) {
          declared.insert(entry.path().filename());
        }
        continue;
      }
      const auto paths = paths_of_output(task_, output, work);
      if (!paths) return failure_of_outputs(paths.error(), outputs);
      if (paths->empty() && !output.optional) return failure_of_missing_output(output.path);
      declared.insert(paths->begin(), paths->end());
    }
    const auto found =
        base::copy_tree(work, outputs, std::vector(declared.begin(), declared.end()),
                        {.bytes = task_.limits.disk_bytes, .entries = task_.limits.files});
    if (!found) return failure_of_outputs(found.error(), outputs);
    for (const protocol::TaskOutput& output : task_.outputs) {
      const bool is_there = std::find(found->begin(), found->end(), output.path) != found->end();
      if (is_there || output.optional || formats::job::is_glob(output.path)) continue;
      return failure_of_missing_output(output.path);
    }
    if (fault_ == VirtualFault::lies || fault_ == VirtualFault::flips ||
        fault_ == VirtualFault::colludes) {
      const auto done = falsify(task_, fault_, outputs, *found);
      if (!done) return failure_of_node(done.error());
    }
    // Exactly as nexad will: a pattern can match more in the copy than in the working directory.
    std::vector<core::JobOutput> wanted;
    for (const protocol::TaskOutput& output : task_.outputs) {
      wanted.push_back({.path = output.path, .optional = output.optional});
    }
    const auto tree = formats::job::hash_job_outputs(outputs, wanted, task_.limits.files);
    if (!tree) return failure_of_outputs(tree.error(), outputs);
    return hand_in(outcome, *tree, key);
  }

  Ending hand_in(const isolation::SandboxedRun& outcome, const base::OutputTree& tree,
                 const base::SigningKey& key) {
    if (fault_ == VirtualFault::crashes) ::kill(::getpid(), SIGKILL);
    if (fault_ == VirtualFault::slow && cancellation_.within(task_.misbehaviour.delay)) {
      return failure_by_cancellation();
    }
    if (fault_ == VirtualFault::copies || fault_ == VirtualFault::replays) {
      if (auto other = result_of_another()) return std::move(*other);
    }
    if (cancellation_.within({})) return failure_by_cancellation();
    return own_result(outcome, tree, key);
  }

  /// What a node hands in that copies or replays; nothing where there is nothing to be had, and
  /// then it has to be honest.
  std::optional<Ending> result_of_another() {
    const std::string folder = absolute_copy_from(task_, folder_.path());
    if (folder.empty()) return std::nullopt;
    const auto end = std::chrono::steady_clock::now() + task_.limits.wall;
    while (true) {
      if (auto other = result_of_other(folder)) {
        return HandedIn{.commit = std::move(other->commit), .reveal = std::move(other->reveal)};
      }
      const bool may_come = fault_ == VirtualFault::copies && !has_no_result(folder) &&
                            std::chrono::steady_clock::now() < end;
      if (!may_come) return std::nullopt;
      constexpr core::Duration pause{20'000};
      if (cancellation_.within(pause)) return failure_by_cancellation();
    }
  }

  Ending own_result(const isolation::SandboxedRun& outcome, const base::OutputTree& tree,
                    const base::SigningKey& key) {
    verify::ResultAttestation attestation;
    attestation.outputs = subjects_of(tree);
    attestation.build_type = task_.build_type;
    attestation.invocation = task_.invocation;
    attestation.binding = task_.binding;
    for (const protocol::TaskInput& input : task_.inputs) {
      attestation.materials.push_back({.name = input.name, .uri = "", .sha256 = input.sha256});
    }
    attestation.materials.insert(attestation.materials.end(), software_.begin(), software_.end());
    attestation.node = task_.node_uri;
    attestation.started = outcome.started;
    attestation.finished = std::max(time_now(), outcome.started);
    attestation.usage = outcome.usage;
    protocol::ReplicaReveal reveal;
    reveal.result = tree.digest;
    if (::getrandom(reveal.salt.data(), reveal.salt.size(), 0) != std::ssize(reveal.salt)) {
      return failure_of_node(base::system_error("read", "random bytes", errno));
    }
    auto envelope = sign_result(std::move(attestation), key);
    if (!envelope) return failure_of_outputs(envelope.error(), folder_.file("outputs"));
    reveal.envelope = std::move(*envelope);
    reveal.usage = outcome.usage;
    const core::Digest commitment =
        validator::commitment(base::sha256_of_parts,
                              {.task = task_.binding.contract,
                               .node_key = key.public_key().bytes,
                               .attempt = task_.invocation.attempt},
                              {.result = reveal.result, .salt = reveal.salt});
    return HandedIn{.commit = protocol::to_json(protocol::ReplicaCommit{.commitment = commitment,
                                                                        .usage = outcome.usage,
                                                                        .boot = base::boot_id(),
                                                                        .reading = reading_}),
                    .reveal = protocol::to_json(reveal)};
  }

  const ReplicaFolder& folder_;
  const protocol::ReplicaTask& task_;
  Cancellation cancellation_;
  isolation::OciImage image_;
  VirtualFault fault_ = VirtualFault::none;
  std::optional<core::NodeReading> reading_;  ///< of a built-in control job
  std::vector<verify::Material> software_;
};

Result<void> write_ending(const ReplicaFolder& folder, const Ending& ending) {
  if (const auto* const failure = std::get_if<protocol::ReplicaFailure>(&ending)) {
    return folder.write("failed.json", protocol::to_json(*failure));
  }
  const HandedIn& result = std::get<HandedIn>(ending);
  // nexad looks for the commitment. When it is there, the rest is too.
  if (auto done = folder.write("reveal.json", result.reveal); !done) return done;
  return folder.write("commit.json", result.commit);
}

}  // namespace

Result<void> execute_replica(const std::string& path) {
  const auto folder = ReplicaFolder::take(path);
  if (!folder) return folder.error();
  const std::string file = folder->file("task.json");
  const auto text = base::read_file(file, most_task_bytes);
  if (!text) return text.error();
  const auto task = protocol::parse_replica_task(*text, file);
  if (!task) return write_ending(*folder, failure_of_node(task.error()));
  return write_ending(*folder, Executor(*folder, *task).execute());
}

int run_executor(const std::string& folder) {
  base::protect_secrets();
  const auto done = execute_replica(folder);
  if (done) return 0;
  std::fprintf(stderr, "nexad: %s\n", done.error().message.c_str());
  return 1;
}

}  // namespace nexa::worker
