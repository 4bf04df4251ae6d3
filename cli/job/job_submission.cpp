#include "cli/job/job_submission.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>

#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "base/yaml/document.hpp"
#include "cli/common/ask.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/job/array_notes.hpp"
#include "cli/job/input_upload.hpp"
#include "cli/job/job_selection.hpp"
#include "core/error_names.hpp"
#include "formats/config/unused_settings.hpp"
#include "tier/catalog.hpp"

namespace nexa::cli {
namespace {

using core::Result;

constexpr std::string_view description_pointer = "/description";
constexpr std::string_view inputs_pointer = "/inputs/";

/// The node that the last part of a pointer is about: an entry of a mapping, or an item.
struct Step {
  const base::YamlNode* node = nullptr;
  base::YamlMark mark;
  int width = 1;
};

std::optional<Step> step_into(const base::YamlNode& node, const std::string& part) {
  for (const base::YamlEntry& entry : node.entries) {
    if (entry.key != part || entry.value == nullptr) continue;
    return Step{.node = entry.value, .mark = entry.mark, .width = static_cast<int>(part.size())};
  }
  const auto index = base::parse_integer(part);
  if (!index || *index < 0 || static_cast<std::size_t>(*index) >= node.items.size()) {
    return std::nullopt;
  }
  const base::YamlNode* const item = node.items[static_cast<std::size_t>(*index)];
  return Step{.node = item, .mark = item->mark, .width = 1};
}

/// Where the deepest part of a pointer stands that the file has; the file where it has none of it.
base::Place place_in(const formats::JobFile& file, const std::string& pointer) {
  base::Diagnostics ignored;
  const auto document = base::parse_yaml(file.source, ignored);
  if (!document || document->is_empty()) return file.whole;
  base::Place place = file.whole;
  place.line = 0;
  const base::YamlNode* at = &document->root();
  for (std::size_t begin = 1; begin <= pointer.size();) {
    const std::size_t end = std::min(pointer.find('/', begin), pointer.size());
    const auto step = step_into(*at, pointer.substr(begin, end - begin));
    if (!step) break;
    place.line = step->mark.line;
    place.column = step->mark.column;
    place.width = step->width;
    place.pointer = pointer.substr(0, end);
    at = step->node;
    begin = end + 1;
  }
  return place;
}

std::vector<std::size_t> inputs_of(const PreparedJob& job) {
  std::vector<std::size_t> inputs;
  for (std::size_t i = 0; i < job.description.inputs.size(); ++i) {
    inputs.push_back(job.files[i].input);
  }
  return inputs;
}

/// Takes a long list of tasks out of the description, and uploads it. Returns its digest, or an
/// empty text if the tasks fit into the request.
Result<std::string> upload_task_list(protocol::Client& client, core::JobDescription& description) {
  constexpr std::size_t most_bytes_in_request = std::size_t{256} << 10;
  const std::string lines = description.array ? formats::task_lines(*description.array) : "";
  if (lines.size() <= most_bytes_in_request) return std::string();
  description.array->tasks = {};
  return upload_text(client, lines);
}

}  // namespace

bool JobSubmission::load() {
  const auto images = [](const std::string& image) { return formats::look_up_image(image, false); };
  const auto keep = [this](auto decoded, auto& member) {
    if (!decoded && diagnostics_.ok()) diagnostics_.add(decoded.error());
    if (decoded) member = *std::move(decoded);
    return member.has_value();
  };
  const auto source = base::read_source(path_, base::YamlLimits{}.bytes);
  if (source && formats::is_workflow(*source)) {
    return keep(formats::decode_workflow(*source, diagnostics_, images), workflow_);
  }
  return keep(source ? formats::decode_job(*source, diagnostics_, images) : source.error(), file_);
}

void JobSubmission::demand_comparison(const Answered& hello) {
  core::JobRedundancy& wish = file_->job.redundancy;
  const auto of_cluster = number_in(hello, "min_quorum");
  // An older nexad accepts single results under every other policy, whatever the quorum.
  if (!of_cluster) wish.policy = "fixed";
  wish.min_quorum =
      std::max(2U, wish.min_quorum.value_or(static_cast<std::uint32_t>(of_cluster.value_or(0))));
}

Result<Answered> JobSubmission::prepare(protocol::Client& client, bool dry_run) {
  auto prepared = find_inputs(*file_, path_, !dry_run, options_, diagnostics_);
  if (!prepared) return prepared.error();
  const auto sent = dry_run ? hash_inputs(*prepared, *file_, diagnostics_)
                            : send_inputs(client, *prepared, *file_, diagnostics_);
  if (!sent) return sent.error();
  if (!options_.quiet) print_array_notes(file_->job, *prepared);
  input_of_ = inputs_of(*prepared);
  core::JobDescription& description = prepared->description;
  std::error_code ignored;
  if (description.is_native() && description.native.directory.empty()) {
    description.native.directory = std::filesystem::current_path(ignored);
  }
  const auto task_list = upload_task_list(client, description);
  if (!task_list) return task_list.error();
  Answered with{{"description", Answered::parse(formats::to_json(description))},
                {"dry_run", dry_run}};
  if (!task_list->empty()) with["task_list"] = *task_list;
  return with;
}

Result<Answered> JobSubmission::ask(protocol::Client& client, bool dry_run) {
  auto with = prepare(client, dry_run);
  if (!with) return with;
  if (rerun_ != 0) {
    // A nexad up to 0.2.0 would run all tasks.
    if (auto known = show_array(client, std::to_string(rerun_)); !known) return known.error();
    (*with)["rerun"] = rerun_;
  }
  auto answer = call_to_submit(client, "job.submit", std::move(*with));
  if (!answer) return locate(answer.error(), client.error_pointer());
  for (const Answered& one : rows_in(*answer, "warnings"))
    warn({"", text_in(one, "message"), text_in(one, "hint"), text_in(one, "pointer")});
  return answer;
}

void JobSubmission::warn(const protocol::JobWarning& warning) const {
  if (options_.quiet) return;
  const formats::UnusedSetting setting{place_of(warning.pointer), warning.message, warning.hint};
  base::print_note("warning", formats::warning_line(setting));
}

core::Error JobSubmission::locate(core::Error error, const std::string& pointer) {
  error.code = code_of(error.code, pointer);
  // What no part of the file is to blame for would be no other with another file.
  if (!pointer.empty()) diagnostics_.add(place_of(pointer), error);
  return error;
}

std::optional<core::ErrorCode> JobSubmission::refusal_of(const Answered& tried) const {
  if (flag_in(tried, "possible")) return std::nullopt;
  const Answered reasons = rows_in(tried, "reasons");
  if (reasons.empty()) return core::ErrorCode::unsatisfiable;
  const auto told = core::error_code_of(text_in(reasons.front(), "code"));
  return code_of(told.value_or(core::ErrorCode::unsatisfiable),
                 text_in(reasons.front(), "pointer"));
}

/// nexad knows the capabilities that its nodes have, and calls all others unknown. One that the
/// catalogue has is no mistake of the file: with other nodes the job could run.
core::ErrorCode JobSubmission::code_of(core::ErrorCode told, const std::string& pointer) const {
  const bool is_known =
      told == core::ErrorCode::not_found && pointer.ends_with("/capability") &&
      tier::tiers_with_capability(tier::default_catalog(), file_->job.capability).has_value();
  return is_known ? core::ErrorCode::unsatisfiable : told;
}

base::Place JobSubmission::place_of(const std::string& given) const {
  const bool with_description = given.starts_with(description_pointer);
  const std::string pointer = with_description ? given.substr(description_pointer.size()) : given;
  if (pointer.starts_with(inputs_pointer)) {
    // Inputs are numbered as they were sent, where a folder is as many as it has files.
    const std::string rest = pointer.substr(inputs_pointer.size());
    const auto index = base::parse_integer(rest.substr(0, rest.find('/')));
    if (index && *index >= 0 && static_cast<std::size_t>(*index) < input_of_.size()) {
      return file_->inputs.at(input_of_[static_cast<std::size_t>(*index)]);
    }
  }
  if (pointer == "/tier" || pointer == "/capability") return file_->tier;
  return place_in(*file_, file_->whole.pointer + pointer);
}

int JobSubmission::report(const core::Error& error) const {
  // What was found out before a signal came is not what ended it.
  if (diagnostics_.ok() || StopSignals::signal_received() != 0) {
    return report_call_error(error, options_);
  }
  return report_errors(diagnostics_, options_);
}

Result<Answered> call_to_submit(protocol::Client& client, const char* call, Answered with) {
  client.set_tick({});
  auto answer = client.call(call, std::move(with));
  client.set_tick([] { return !StopSignals::stop_wanted(); });
  if (!answer) return answer.error();
  return std::move(answer->result);
}

std::vector<std::uint32_t> submitted_jobs(const Answered& answer) {
  std::vector<std::uint32_t> jobs;
  for (const Answered& each : rows_in(answer, "jobs")) {
    const auto job = number_in(each, "job");
    if (job && *job >= 0 && *job <= UINT32_MAX) jobs.push_back(static_cast<std::uint32_t>(*job));
  }
  return jobs;
}

}  // namespace nexa::cli
