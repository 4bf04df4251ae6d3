#include "daemon/verify/result_findings.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/os/read_file.hpp"
#include "daemon/events/event_sink.hpp"
#include "daemon/state/printed_difference.hpp"
#include "daemon/store/checked_file.hpp"
#include "daemon/tasks/job_assurance.hpp"
#include "daemon/tasks/task_builder.hpp"
#include "daemon/verify/native_findings.hpp"
#include "daemon/verify/result_stage.hpp"
#include "daemon/verify/rounding_comparison.hpp"
#include "formats/job/output_patterns.hpp"
#include "verify/compare/archive_reader.hpp"
#include "verify/compare/diagnosis/diagnosis.hpp"
#include "verify/compare/result_tree.hpp"
#include "worker/replica_folder.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

/// They become part of a reply, whose size the protocol limits.
constexpr std::size_t longest_findings = std::size_t{1} << 20;

std::string findings_text(const Json& findings) {
  return findings.dump(-1, ' ', false, Json::error_handler_t::replace);
}

/// Null if the replica has none. Damaged ones have only the member `damage`.
Json read_findings(const ReplicaFiles& replica) {
  const auto text = replica.read(findings_file, 2 * longest_findings);
  if (!text && text.error().code == core::ErrorCode::limit_exceeded) return {};
  if (text && !*text) return {};
  const auto bytes = text ? parse_checked_text(**text, findings_file) : text.error();
  Json findings = Json::parse(bytes.value_or(""), nullptr, false);
  if (findings.is_object()) return findings;
  return {{"damage", replica.damaged("the notes and the diagnosis").message}};
}

void add_damage_warning(Json& response, const Json& findings) {
  if (!findings.contains("damage")) return;
  response["warnings"].push_back({{"code", "damaged"},
                                  {"message", findings["damage"]},
                                  {"hint", "warnings may be missing here; the verdict stands"}});
}

/// The last line of a replica's standard error that is not blank; empty if there is none.
std::string last_error_line(const std::string& folder) {
  constexpr off_t tail_bytes = 300;
  const base::FileDescriptor file(
      ::open((folder + "/stderr").c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  const off_t size = file.is_open() ? ::lseek(file.get(), 0, SEEK_END) : 0;
  if (size <= 0) return {};
  std::string tail(static_cast<std::size_t>(std::min(size, tail_bytes)), '\0');
  if (::pread(file.get(), tail.data(), tail.size(), size - std::ssize(tail)) < 0) return {};
  tail.erase(tail.find_last_not_of(" \t\r\n") + 1);
  return tail.substr(tail.rfind('\n') + 1);
}

/// `fails | gzip > out.gz` leaves a few bytes that unpack to nothing.
bool is_empty_output(const std::string& path, verify::compare::EntryKind kind) {
  constexpr std::uintmax_t largest_empty_archive = 64;
  std::error_code error;
  if (kind == verify::compare::EntryKind::link) return false;
  if (std::filesystem::is_empty(path, error)) return true;
  if (std::filesystem::file_size(path, error) > largest_empty_archive) return false;
  const auto packing = verify::compare::packing_of(path);
  if (!packing || packing->empty()) return false;
  // The first byte of data ends the pass with an error.
  return verify::compare::read_archive_members(
             path, {.member = [](const verify::compare::ArchiveMember&) { return true; },
                    .data = [](std::string_view bytes) -> core::Result<void> {
                      if (bytes.empty()) return {};
                      return core::Error();
                    }})
      .has_value();
}

/// The first compared output that is empty; an empty text if there is none.
std::string first_empty_output(const Examination& examination) {
  const std::string directory = examination.folder + "/outputs";
  const auto entries = verify::compare::list_tree(directory);
  if (!entries) return {};
  for (const auto& [name, kind] : *entries) {
    const auto match = formats::job::output_for(examination.outputs, name);
    if (!match || !examination.outputs[match->index].compare) continue;
    if (kind == verify::compare::EntryKind::folder && !match->is_root) continue;
    if (is_empty_output(directory + '/' + name, kind)) return name;
  }
  return {};
}

bool agrees_with(const Examined& examined, const EarlierResult& earlier) {
  const auto compared =
      std::find_if(examined.comparisons.begin(), examined.comparisons.end(),
                   [&](const ResultComparison& one) { return one.other == earlier.replica; });
  return compared == examined.comparisons.end() ? earlier.digest == examined.digest
                                                : compared->equal;
}

bool differs_only_in_print(const Examined& examined, const EarlierResult& earlier) {
  return std::any_of(examined.comparisons.begin(), examined.comparisons.end(),
                     [&](const ResultComparison& one) {
                       return one.other == earlier.replica && one.reason == printed_difference;
                     });
}

Json printed_against(const Examination& examination, const EarlierResult& earlier) {
  const auto log_in = [](const std::string& place) {
    return base::read_file(place + "/stdout", protocol::native_log_bytes).value_or(std::string());
  };
  Json printed = printed_differences(log_in(earlier.folder), log_in(examination.folder));
  printed["replicas"] = {earlier.replica.value, examination.invocation.replica};
  return printed;
}

/// Where the standard output contradicts that of a replica with the same files; null if nowhere.
Json disputed_lines(const Examination& examination, const Examined& examined) {
  for (const EarlierResult& earlier : examination.earlier) {
    if (differs_only_in_print(examined, earlier)) return printed_against(examination, earlier);
  }
  return {};
}

/// Findings that 0.4.0 has stored have differences for each valid replica. These have the most.
Json most_telling(std::vector<Json> natives) {
  const auto rank = [](const Json& findings) {
    if (findings.contains("excused")) return 2 + findings.value("excused_count", 0);
    if (!findings.contains("stdout")) return findings.is_null() ? -2 : -1;
    return findings["stdout"].value("differing_lines", 0) != 0 ? 1 : 0;
  };
  return natives.empty() ? Json() : std::move(*std::ranges::max_element(natives, {}, rank));
}

/// The files of the canonical replica with the states of their values, and the values that have
/// lost, as the latest examination has judged them.
Json native_verdict(const EventSink& events, const JobRecord& job) {
  std::vector<Json> natives;
  Json judged{{"results", 0}};
  for (const ReplicaRecord& replica : job.replicas) {
    Json findings = replica.digest ? read_findings(events.files_of(job, replica)) : Json();
    if (findings.contains("judged") && findings["judged"]["results"] > judged["results"])
      judged = findings["judged"];
    if (replica.agrees()) {
      natives.insert(replica.replica == job.canonical() ? natives.begin() : natives.end(),
                     findings["native"]);
    }
  }
  Json native = most_telling(std::move(natives));
  for (const ReplicaRecord& replica :
       native.is_null() ? std::span<const ReplicaRecord>() : job.replicas) {
    Json& states = judged[std::to_string(replica.replica.value)];
    if (states.is_null()) continue;
    if (replica.replica == job.canonical()) native.update(states);
    if (replica.agrees() || !states.contains("disputed")) continue;
    native["disputed"] = states["disputed"];
    native["disputed_count"] = states["disputed_count"];
  }
  return native;
}

/// The latest results that differ from the examined one and from each other.
std::vector<verify::compare::ReplicaOutputs> disagreeing_results(const Examination& examination,
                                                                 const Examined& examined,
                                                                 const ResultStage& stage) {
  constexpr std::size_t most_results = 3;
  std::vector<verify::compare::ReplicaOutputs> others;
  std::set<core::Digest> seen;
  std::optional<std::ptrdiff_t> unlike;
  for (const EarlierResult& earlier : examination.earlier) {
    if (differs_only_in_print(examined, earlier) || earlier.run.is_experiment() ||
        examination.run.is_experiment())
      continue;
    if (agrees_with(examined, earlier) || !seen.insert(earlier.digest).second) continue;
    if (earlier.is_of_other_class) unlike = std::ssize(others);
    others.push_back({earlier.replica.value, stage.outputs_of(earlier.folder)});
  }
  // One hint should cover the rounding of another host class too.
  if (unlike && others.size() > most_results)
    std::rotate(others.begin() + *unlike, others.begin() + *unlike + 1, others.end());
  while (others.size() > most_results) others.erase(others.begin());
  return others;
}

/// If no hint covers another host class, as for a chaotic model, it covers the examined one.
core::Result<verify::compare::Diagnosis> diagnose_classes(
    const Examination& examination, const std::vector<verify::compare::ReplicaOutputs>& others,
    const ResultStage& stage) {
  const auto diagnose = [&](const std::vector<verify::compare::ReplicaOutputs>& against) {
    return verify::compare::diagnose(
        examination.outputs, against,
        {examination.invocation.replica, stage.outputs_of(examination.folder)},
        workplace_of(examination), std::time(nullptr));
  };
  auto whole = diagnose(others);
  std::vector<verify::compare::ReplicaOutputs> alike = others;
  for (const EarlierResult& earlier : examination.earlier) {
    std::erase_if(alike, [&](const auto& one) {
      return earlier.is_of_other_class && one.replica == earlier.replica.value;
    });
  }
  if (!whole || !whole->changes.empty() || alike.empty() || alike.size() == others.size())
    return whole;
  auto within = diagnose(alike);
  if (!within || within->changes.empty()) return whole;
  within->leaves_other_class = true;
  return within;
}

core::Result<Json> diagnosis_of(const Examination& examination,
                                const std::vector<verify::compare::ReplicaOutputs>& others,
                                const ResultStage& stage) {
  const auto diagnosis = diagnose_classes(examination, others, stage);
  if (!diagnosis) return diagnosis.error();
  std::vector<core::JobOutput> submitted = examination.outputs;
  for (const auto& [output, comparator] : examination.submitted_comparators) {
    if (output < submitted.size()) submitted[output].comparator = comparator;
  }
  Json json = verify::compare::to_json(*diagnosis, submitted);
  for (std::size_t most = 500; most > 0 && findings_text(json).size() > longest_findings / 2;
       most /= 2) {
    for (const char* list : {"differing", "agreeing", "uncompared"}) {
      while (json[list].size() > most) json[list].erase(most);
    }
    if (most == 1) json.erase("suggestion");
  }
  return json;
}

/// `findings` are those of the canonical replica.
Json verdict_warnings(const Json& findings, const JobRecord& job) {
  Json warnings = Json::array();
  if (findings.contains("empty_output")) {
    warnings.push_back({{"code", "empty_output"},
                        {"message", findings["empty_output"]},
                        {"hint", "a command may have failed; see 'nexa job log " +
                                     std::to_string(job.id.value) + " --stderr'"}});
  }
  for (const ReplicaRecord& replica : job.replicas) {
    if (replica.verdict.state != validator::ReplicaState::valid) continue;
    for (const ResultComparison& one : replica.comparisons) {
      if (!one.equal || one.reason.empty()) continue;
      warnings.push_back({{"code", "identical_nan"},
                          {"message", one.reason},
                          {"hint", "add nan=equal to its comparator if NaN is a valid result"}});
      return warnings;
    }
  }
  return warnings;
}

/// The tolerance of the latest diagnosis that involves a replica which differs by rounding.
Json rounding_suggestion(const EventSink& events, const JobRecord& job) {
  for (auto replica = job.replicas.rbegin(); replica != job.replicas.rend(); ++replica) {
    if (std::none_of(replica->comparisons.begin(), replica->comparisons.end(),
                     [](const ResultComparison& one) { return one.is_rounding; })) {
      continue;
    }
    Json findings = read_findings(events.files_of(job, *replica));
    if (findings["diagnosis"].contains("suggestion")) return findings["diagnosis"]["suggestion"];
  }
  return {};
}

void add_host_classes(Json& verdict, const EventSink& events, const JobRecord& job) {
  const validator::ClassNote& note = job.decided->classes;
  if (note.skipped != validator::SkippedCheck::none) {
    verdict["skipped_check"] =
        note.skipped == validator::SkippedCheck::spot_check ? "spot_check" : "cross_class";
  }
  Json classes;
  if (note.pairing != validator::HostClassRule::none) classes["paired_by"] = name_of(note.pairing);
  if (note.learned_from.value != 0) classes["learned_from"] = note.learned_from.value;
  if (note.diverges) classes["diverges"] = true;
  if (note.is_contradicted) classes["contradicted"] = true;
  const bool is_accepted = job.canonical().value != 0;
  Json suggestion = is_accepted ? rounding_suggestion(events, job) : Json();
  const JobRecord* const earlier =
      note.learned_from.value == 0 ? nullptr : events.cluster().find(note.learned_from);
  // That tolerance would not cover a difference of this job.
  if (is_accepted && suggestion.is_null() && earlier != nullptr && !verdict.contains("diagnosis"))
    suggestion = rounding_suggestion(events, *earlier);
  if (!suggestion.is_null()) classes["suggestion"] = std::move(suggestion);
  if (!classes.is_null()) verdict["host_classes"] = std::move(classes);
}

}  // namespace

core::Result<void> write_findings(const Examination& examination, const Examined& examined,
                                  const ResultStage& stage) {
  Json findings;
  if (formats::job::output_for(examination.outputs, ".")) {
    findings["native"] = compared_files(examination.folder + "/outputs");
  }
  if (!examined.judged.empty()) findings["judged"] = Json::parse(examined.judged);
  if (Json printed = disputed_lines(examination, examined); !printed.is_null()) {
    findings["disputed_stdout"] = std::move(printed);
  }
  if (const std::string line = last_error_line(examination.folder); !line.empty()) {
    if (const std::string name = first_empty_output(examination); !name.empty()) {
      findings["empty_output"] =
          "the output '" + name + "' is empty, and the job wrote to standard error: " + line;
    } else if (!findings.contains("native")) {
      findings["stderr_line"] = line;
    }
  }
  if (const auto others = disagreeing_results(examination, examined, stage); !others.empty()) {
    auto diagnosis = diagnosis_of(examination, others, stage);
    if (!diagnosis) return diagnosis.error();
    findings["diagnosis"] = std::move(*diagnosis);
  }
  if (findings.is_null()) return {};
  return worker::write_record(examination.folder + '/' + findings_file,
                              checked_text(findings_text(findings)));
}

void add_result_warnings(Json& response, const EventSink& events, const JobRecord& job) {
  if (job.canonical().value == 0) return;
  const Json findings = read_findings(events.files_of(job, *job.find(job.canonical())));
  for (Json& warning : verdict_warnings(findings, job))
    response["warnings"].push_back(std::move(warning));
  add_damage_warning(response, findings);
  if (findings.contains("stderr_line")) response["stderr_line"] = findings["stderr_line"];
}

void add_findings(Json& verdict, const EventSink& events, const JobRecord& job) {
  for (auto replica = job.replicas.rbegin(); replica != job.replicas.rend(); ++replica) {
    Json findings = replica->digest ? read_findings(events.files_of(job, *replica)) : Json();
    const bool is_reconciled = !job.description.native.snapshot.empty() &&
                               std::ranges::all_of(job.replicas, [](const auto& one) {
                                 return !one.digest || one.agrees();
                               });
    if (!findings.contains("diagnosis") || is_reconciled) continue;
    verdict["diagnosis"] = std::move(findings["diagnosis"]);
    break;
  }
  for (const ReplicaRecord& replica : job.replicas) {
    const auto is_printed = [](const ResultComparison& one) {
      return one.reason == printed_difference;
    };
    if (std::none_of(replica.comparisons.begin(), replica.comparisons.end(), is_printed)) continue;
    Json findings = read_findings(events.files_of(job, replica));
    if (findings.contains("disputed_stdout"))
      verdict["disputed_stdout"] = findings["disputed_stdout"];
  }
  for (const ReplicaRecord& replica : job.replicas) {
    if (replica.digest && replica.replica != job.canonical())
      add_damage_warning(verdict, read_findings(events.files_of(job, replica)));
  }
  add_host_classes(verdict, events, job);
  if (job.canonical().value == 0) return;
  if (!job.description.native.snapshot.empty()) {
    if (Json native = native_verdict(events, job); !native.is_null())
      verdict["native"] = std::move(native);
  }
  add_result_warnings(verdict, events, job);
  for (const verify::UnverifiedPart& one : unverified_parts(job)) {
    verdict["unverified"].push_back({{"path", one.path}, {"part", one.part}});
  }
}

}  // namespace nexa::daemon
