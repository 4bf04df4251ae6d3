#include "cli/slurm/slurm_submission.hpp"

#include <pwd.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string_view>
#include <utility>

#include "base/os/run_program.hpp"
#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/job/input_upload.hpp"
#include "cli/job/job_submission.hpp"
#include "cli/slurm/slurm_result.hpp"
#include "cli/slurm/slurm_snapshot.hpp"
#include "cli/slurm/submit_limit.hpp"
#include "core/error_names.hpp"
#include "formats/job/job_file.hpp"
#include "isolation/native/records.hpp"

namespace nexa::cli {
namespace {

using core::Result;

/// The job file is nothing that the user has ever seen.
core::Error without_place(core::Error error) {
  error.where = {};
  return error;
}

Result<formats::JobFile> decoded_file_of(const SlurmJob& job, base::Diagnostics& diagnostics) {
  const auto text = job_file_of(job);
  if (!text) return text.error();
  auto file =
      formats::decode_job(std::make_shared<const base::Source>("sbatch", *text), diagnostics);
  if (!file) return without_place(file.error());
  return file;
}

/// What nexad knows it by.
Answered batch_job_of(const SlurmJob& job) {
  const std::string run = job.run > 1 ? std::to_string(job.run) : std::string();
  Answered name{{"id", std::strtoul(job.variable("SLURM_JOB_ID").c_str(), nullptr, 10)},
                {"submission", job.wish("SUBMISSION") + run}};
  if (job.step) name["step"] = *job.step;
  return name;
}

/// With what Slurm alone knows of it.
Result<SlurmJob> completed_by_squeue(SlurmJob job) {
  const std::string format = std::string("--format=") + squeue_format;
  const auto line = ask_squeue(job, {"--job=" + job.name(), format});
  if (!line) return line.error();
  job.take_from_squeue(*line);
  if (job.step) {
    const std::string step = job.name() + '.' + std::to_string(*job.step);
    const auto limit = ask_squeue(job, {"--steps=" + step, "--format=%l"});
    if (!limit) return limit.error();
    if (base::parse_duration(*limit)) job.time_limit = *limit;
  }
  return job;
}

Result<Answered> dry_run_of(const SlurmJob& job) {
  base::Diagnostics diagnostics;
  auto file = decoded_file_of(job, diagnostics);
  if (!file) return file.error();
  // Without a digest nexad would ask for the file.
  for (core::JobInput& input : file->job.inputs) input.sha256 = core::Digest{};
  return Answered{{"description", Answered::parse(formats::to_json(file->job))}, {"dry_run", true}};
}

/// Errors: why nexad would not take the job, and those of the call.
Result<void> try_out(protocol::Client& client, const Answered& dry_run) {
  const auto answer = client.call("job.submit", dry_run);
  if (!answer) return answer.error();
  const Answered reasons = rows_in(answer->result, "reasons");
  if (reasons.empty()) return {};
  const Answered& why = reasons.front();
  // Such a job waits for the credits of the others.
  if (text_in(why, "pointer") == credits_pointer && count_open_jobs(client).value_or(0) != 0) {
    return {};
  }
  return core::make_error(
      core::error_code_of(text_in(why, "code")).value_or(core::ErrorCode::internal),
      text_in(why, "text"), text_in(why, "hint"));
}

/// With less of the memory that it has not asked for, if too few nodes have as much. What else is
/// wrong with it, its submission says.
SlurmJob fitted_to_nodes(protocol::Client& client, SlurmJob job) {
  for (SlurmJob smaller = job; smaller.halve_unasked_memory(); job = smaller) {
    const auto request = dry_run_of(job);
    if (!request) break;
    const auto taken = try_out(client, *request);
    if (taken || taken.error().code != core::ErrorCode::unsatisfiable) break;
  }
  return job;
}

Result<VerifiedJob> submit_description(protocol::Client& client,
                                       const core::JobDescription& description,
                                       const SlurmJob& job) {
  const auto answer = client.call(
      "job.submit", Answered{{"description", Answered::parse(formats::to_json(description))},
                             {"batch_job", batch_job_of(job)}});
  if (!answer) return answer.error();
  for (const Answered& warning : rows_in(answer->result, "warnings")) {
    base::print_note("nexapod: warning",
                     text_in(warning, "message") + "; " + text_in(warning, "hint"));
  }
  const std::vector<std::uint32_t> jobs = submitted_jobs(answer->result);
  if (!jobs.empty()) return VerifiedJob{.number = jobs.front()};
  return core::make_error(core::ErrorCode::corrupt, "invalid response from nexad: missing job ID");
}

Result<VerifiedJob> submit_slurm_job(protocol::Client& client, const SlurmJob& job,
                                     const GlobalOptions& options) {
  base::Diagnostics diagnostics;
  const auto file = decoded_file_of(job, diagnostics);
  if (!file) return file.error();
  auto prepared = find_inputs(*file, "", true, options, diagnostics);
  if (!prepared) return without_place(prepared.error());
  if (auto sent = send_inputs(client, *prepared, *file, diagnostics); !sent) {
    return without_place(sent.error());
  }
  return submit_description(client, prepared->description, job);
}

/// As the user has chosen, or else the cluster.
Result<bool> is_native(protocol::Client& client, const SlurmJob& job) {
  if (const std::string chosen = job.wish("ISOLATION"); !chosen.empty()) return chosen == "native";
  const auto hello = client.call("hello", Answered::object());
  if (!hello) return hello.error();
  return text_in(hello->result, "isolation") == "native";
}

Result<VerifiedJob> submit_native_job(protocol::Client& client, SlurmJob job,
                                      const GlobalOptions& options) {
  if (auto possible = check_options(job); !possible) return possible.error();
  if (!job.program.empty()) {
    job.script.clear();
    job.arguments.insert(job.arguments.begin(), job.program);
  }
  auto directories = take_snapshots(job);
  if (!directories) return directories.error();
  job.directories = std::move(*directories);
  auto submitted = submit_slurm_job(client, fitted_to_nodes(client, job), options);
  // Without an answer, nexad may have taken the job.
  if (!submitted && submitted.error().code != core::ErrorCode::unreachable)
    remove_stages(job.directories);
  return submitted;
}

void warn_of_unused_options(const SlurmJob& job) {
  for (const auto& [name, option] :
       {std::pair("SBATCH_NODELIST", "--nodelist"), {"SBATCH_SIGNAL", "--signal"}}) {
    if (job.is_native || job.wish(name).empty()) continue;
    std::fprintf(stderr, "nexapod: warning: '%s' does not apply to sandboxed replicas\n", option);
  }
}

/// sbatch refuses a job only for the exit codes of `unsatisfiable` and `refused`.
Result<void> check_for_sbatch(const SlurmJob& job) {
  const auto possible = check_options(job);
  if (possible) return {};
  return core::make_error(core::ErrorCode::unsatisfiable, possible.error().message,
                          possible.error().hint);
}

/// Only the options can be wrong: a checked job does not depend on nexad.
Result<void> check_for_checking(SlurmJob job) {
  const auto refuse = [](std::string message, std::string hint) {
    return core::make_error(core::ErrorCode::unsatisfiable, std::move(message), std::move(hint));
  };
  for (const auto& [name, option] : {std::pair("REDUNDANCY", "redundancy"),
                                     {"QUORUM", "quorum"},
                                     {"TIER", "tier"},
                                     {"PRICE_CAP", "price-cap"},
                                     {"ISOLATION", "isolation"},
                                     {"INPUT", "input"}}) {
    if (!job.wish(name).empty()) {
      return refuse(std::string("'--nexa-") + option + "' does not apply to '--nexa-check'",
                    "omit one of them");
    }
  }
  const std::string comparator = job.wish("COMPARATOR");
  if (comparator.starts_with("script") || comparator.starts_with("ensemble")) {
    return refuse(
        "a check cannot use the comparator '" + comparator.substr(0, comparator.find(':')) + '\'',
        "use --nexa-print, or --nexa-redundancy=2 instead of --nexa-check");
  }
  std::erase_if(job.variables, [](const auto& one) {
    return one.first.find("_SBATCH_") != std::string::npos || one.first.ends_with("_ALLOW_NETWORK");
  });
  job.constraint = job.exclude = job.nodelist = "";
  job.is_native = true;
  const auto request = dry_run_of(job);
  return request ? Result<void>() : refuse(request.error().message, request.error().hint);
}

}  // namespace

Result<std::string> ask_slurm(std::vector<std::string> words) {
  constexpr core::Duration longest = core::seconds(900);  // Slurm's own patience with slurmctld
  return base::run_program({.words = std::move(words), .folder = {}, .longest = longest});
}

Result<std::string> ask_squeue(const SlurmJob& job, std::vector<std::string> options) {
  for (const auto& [name, value] : job.variables) {
    if (name.starts_with("SQUEUE_")) ::unsetenv(name.c_str());  // its filters may hide this job
  }
  options.insert(options.begin(), {"squeue", "--noheader"});
  return ask_slurm(std::move(options));
}

SlurmJob this_job(const std::vector<std::string>& words) {
  SlurmJob job;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const std::size_t equals = text.find('=');
    if (equals == std::string_view::npos) continue;
    job.variables.emplace(text.substr(0, equals), text.substr(equals + 1));
  }
  if (words.empty()) return job;
  job.script = words.front();
  job.arguments.assign(words.begin() + 1, words.end());
  return job;
}

Result<core::JobDescription> description_of(const SlurmJob& job) {
  base::Diagnostics diagnostics;
  auto file = decoded_file_of(job, diagnostics);
  if (!file) return file.error();
  return std::move(file->job);
}

Result<VerifiedJob> find_verified_job(protocol::Client& client, const SlurmJob& job) {
  const auto found = client.call("job.find", Answered{{"batch_job", batch_job_of(job)}});
  if (!found) return found.error();
  const std::string state = text_in(found->result, "state");
  return VerifiedJob{
      .number = static_cast<std::uint32_t>(number_in(found->result, "job").value_or(0)),
      .is_decided = state == "accepted" || state == "failed" || state == "cancelled"};
}

Result<VerifiedJob> find_or_submit(protocol::Client& client, const SlurmJob& job,
                                   const GlobalOptions& options) {
  auto found = find_verified_job(client, job);
  if (found || found.error().code != core::ErrorCode::not_found) return found;
  auto completed = completed_by_squeue(job);
  if (!completed) return completed.error();
  const auto native = is_native(client, job);
  if (!native) return native.error();
  completed->is_native = *native;
  if (*native) return submit_native_job(client, std::move(*completed), options);
  return submit_slurm_job(client, fitted_to_nodes(client, *completed), options);
}

Result<std::size_t> count_open_jobs(protocol::Client& client) {
  // Without a name, an administrator would get the jobs of all users.
  // NOLINTNEXTLINE(concurrency-mt-unsafe): this command has one thread.
  const passwd* const user = ::getpwuid(::getuid());
  const auto list =
      client.call("job.list", Answered{{"user", user != nullptr ? user->pw_name : ""}});
  if (!list) return list.error();
  return rows_in(list->result, "jobs").size();
}

Result<VerifiedJob> submit_again(protocol::Client& client, SlurmJob job, std::uint32_t number,
                                 const std::string& reason) {
  auto description = submitted_description(client, number);
  if (!description) return description.error();
  const core::JobNative last = description->native;
  ++job.run;
  // The Slurm job has lowered its time limit since.
  job.variables["SLURM_SPANK_NEXA_REQUEST"] = description->slurm.request;
  const auto directories = take_snapshots(job);
  if (!directories) return directories.error();
  description->native = *directories;
  auto notes = isolation::native::read_records(stages_of(last).front().reruns());
  notes.push_back("the script ran again after job " + std::to_string(number) +
                  ", which is charged too, because " + reason);
  for (const std::string& note : notes) {
    isolation::native::append_record(stages_of(*directories).front().reruns(), note);
  }
  auto submitted = submit_description(client, *description, job);
  // Without an answer, either run may be the one that nexad knows.
  if (submitted || submitted.error().code != core::ErrorCode::unreachable) {
    remove_stages(submitted ? last : *directories);
  }
  return submitted;
}

Result<void> check_wishes(SlurmJob job) {
  job.make_smallest();
  if (const std::string check = job.wish("CHECK"); !check.empty() && check != "no")
    return check_for_checking(std::move(job));
  // What is wrong for both kinds of replica is refused also while nexad is down.
  job.is_native = job.wish("ISOLATION") != "sandbox";
  if (auto possible = check_for_sbatch(job); !possible) return possible;
  if (const auto request = dry_run_of(job); !request) return request.error();
  if (auto room = check_submit_limit(job); !room) return room;
  auto link = connect_daemon(socket_path(""));
  if (!link) return core::make_error(core::ErrorCode::unreachable, link.error().message);
  const auto native = is_native(link->client, job);
  if (!native) return native.error();
  job.is_native = *native;
  if (auto possible = check_for_sbatch(job); !possible) return possible;
  const auto request = dry_run_of(job);
  if (!request) return request.error();
  warn_of_unused_options(job);
  auto taken = try_out(link->client, *request);
  // A step refuses an unknown tier itself, with another exit code than srun would have.
  if (taken || taken.error().code != core::ErrorCode::not_found || job.wish("TIER").empty() ||
      job.wish("SUBMITTER") != "sbatch")
    return taken;
  return core::make_error(core::ErrorCode::unsatisfiable, taken.error().message,
                          taken.error().hint);
}

}  // namespace nexa::cli
