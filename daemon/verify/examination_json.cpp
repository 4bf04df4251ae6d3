#include <nlohmann/json.hpp>

#include "base/text/json_record.hpp"
#include "base/text/strict_json.hpp"
#include "daemon/log/fact_json.hpp"
#include "daemon/verify/examination.hpp"

namespace nexa::daemon {
namespace {

using base::JsonRecord;
using core::Result;

const std::string examination_name = "examination";

void run_fields(JsonRecord& json, NativeRunFacts& run) {
  if (!json.has("own_hosts", !run.hosts.empty())) return;
  json.field("own_hosts", run.hosts);
  json.field("begin_s", run.begin_s);
  json.field("end_s", run.end_s);
  json.choice("mode", run.mode, isolation::readings::mode_names);
  json.field("reference", run.is_reference);
}

void fields(JsonRecord& json, Examination& wanted) {
  json.field("folder", wanted.folder);
  json.field("commitment", wanted.commitment);
  json.field("node_key", wanted.node_key);
  json.field("node", wanted.node_uri);
  json.field("job", wanted.invocation.job);
  json.field("replica", wanted.invocation.replica);
  json.field("attempt", wanted.invocation.attempt);
  json.field("contract", wanted.binding.contract);
  json.field("nonce", wanted.binding.nonce);
  json.field("comparator", wanted.binding.comparator);
  json.field("files", wanted.files);
  json.field("exact", wanted.exact);
  json.field("handed_in", wanted.handed_in);
  if (json.has("hosts", !wanted.hosts.empty())) {
    json.field("hosts", wanted.hosts);
    json.field("has_several_tasks", wanted.has_several_tasks);
    json.field("failed_experiment", wanted.has_failed_experiment);
  }
  run_fields(json, wanted.run);
  if (json.has("inputs", !wanted.inputs.empty())) json.field("inputs", wanted.inputs);
  if (json.has("lessons", !wanted.lessons.empty())) {
    json.field("lessons", wanted.lessons);
    json.field("script", wanted.script);
  }
  if (json.has("marks_rounding", wanted.marks_rounding))
    json.field("marks_rounding", wanted.marks_rounding);
  if (json.has("software", !wanted.software.empty())) {
    json.list("software", wanted.software,
              [](JsonRecord& item, isolation::SoftwareDirectory& directory) {
                item.field("path", directory.path);
                item.field("allowed", directory.allowed);
              });
  }
  std::size_t index = 0;
  json.list("outputs", wanted.outputs, [&](JsonRecord& item, core::JobOutput& output) {
    protocol::output_fields(item, output);
    if (item.has("submitted", wanted.submitted_comparators.contains(index))) {
      item.field("submitted", wanted.submitted_comparators[index]);
    }
    ++index;
  });
  json.list("earlier", wanted.earlier, [](JsonRecord& item, EarlierResult& earlier) {
    item.field("replica", earlier.replica.value);
    item.field("folder", earlier.folder);
    item.field("digest", earlier.digest);
    if (item.has("other_class", earlier.is_of_other_class))
      item.field("other_class", earlier.is_of_other_class);
    run_fields(item, earlier.run);
    if (item.has("comparisons", !earlier.comparisons.empty()))
      item.list("comparisons", earlier.comparisons, comparison_fields);
  });
}

void fields(JsonRecord& json, Examined& examined) {
  json.field("proven", examined.proven);
  json.field("problem", examined.problem);
  json.field("digest", examined.digest);
  json.field("envelope", examined.envelope);
  json.list("comparisons", examined.comparisons, comparison_fields);
  if (json.has("corrections", !examined.corrections.empty()))
    json.list("corrections", examined.corrections, correction_fields);
  if (json.has("tie_break", examined.wants_tie_break))
    json.field("tie_break", examined.wants_tie_break);
  if (json.has("experiment", examined.next_experiment != NextExperiment::none))
    json.choice("experiment", examined.next_experiment, next_experiment_names);
}

template <class Record>
Result<Record> parse_record(std::string_view text) {
  const auto document = base::parse_strict_json(text, examination_name);
  if (!document) return document.error();
  Record record;
  const auto read =
      base::read_json(*document, examination_name, [&](JsonRecord& json) { fields(json, record); });
  if (!read) return read.error();
  return record;
}

}  // namespace

std::string to_json(const Examination& wanted) {
  return base::write_json([&](JsonRecord& json) { fields(json, base::for_writing(wanted)); });
}

std::string to_json(const Examined& examined) {
  return base::write_json([&](JsonRecord& json) { fields(json, base::for_writing(examined)); });
}

Result<Examination> parse_examination(std::string_view text) {
  return parse_record<Examination>(text);
}

Result<Examined> parse_examined(std::string_view text) {
  return parse_record<Examined>(text);
}

}  // namespace nexa::daemon
