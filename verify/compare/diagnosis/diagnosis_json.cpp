#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/text/characters.hpp"
#include "verify/compare/diagnosis/diagnosis.hpp"

namespace nexa::verify::compare {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t most_listed_files = 1000;

std::string yaml_scalar(const std::string& text) {
  const bool is_plain = !text.empty() && text[0] >= 'a' && text[0] <= 'z' && text != "null" &&
                        std::all_of(text.begin(), text.end(), [](char c) {
                          return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                                 base::is_digit(c) || c == '.' || c == '_' || c == '-' || c == '/';
                        });
  if (is_plain) return text;
  if (std::any_of(text.begin(), text.end(), [](char c) { return c > 0 && c < ' '; })) {
    return Json(text).dump(-1, ' ', false, Json::error_handler_t::replace);
  }
  std::string quoted = "'";
  for (const char c : text) quoted += c == '\'' ? std::string("''") : std::string(1, c);
  return quoted + "'";
}

Json finding_json(const Finding& finding, const DifferingFile& file) {
  constexpr std::size_t longest_text = 500;
  Json json{{"cause", name_of(finding.cause)},
            {"explanation", explanation_of(finding.cause)},
            {"remedy", remedy_of(finding.cause)},
            {"count", finding.count}};
  if (finding.cause < Cause::last_digits && file.found.remedy.hides_results) {
    json["remedy"] = "this output is mixed with the results: write it to another file";
  }
  if (!finding.member.empty()) json["member"] = finding.member.substr(0, longest_text);
  if (finding.line != 0) json["line"] = finding.line;
  if (finding.offset) json["offset"] = *finding.offset;
  if (!finding.a.empty() || !finding.b.empty()) {
    json["values"] = {{{"replica", file.replica_a}, {"text", finding.a.substr(0, longest_text)}},
                      {{"replica", file.replica_b}, {"text", finding.b.substr(0, longest_text)}}};
  }
  if (!finding.detail.empty()) json["detail"] = finding.detail.substr(0, longest_text);
  return json;
}

Json differing_json(const DifferingFile& file) {
  Json json{{"name", file.name}, {"differences", Json::array()}};
  for (const Finding& finding : file.found.findings) {
    json["differences"].push_back(finding_json(finding, file));
  }
  if (file.found.ignored_lines > 0 && !file.found.remedy.exclude) {
    json["lines"] = file.found.lines;
    json["lines_to_ignore"] = file.found.ignored_lines;
    json["masked_lines"] = file.found.masked_lines;
  }
  return json;
}

Json output_json(const core::JobOutput& output) {
  return {{"path", output.path},         {"comparator", output.comparator},
          {"optional", output.optional}, {"compare", output.compare},
          {"unpack", output.unpack},     {"ignore_lines", output.ignore_lines},
          {"print", output.print}};
}

/// What a change leaves uncompared, a sentence for each kind.
std::vector<std::string> warnings_of(const core::JobOutput& before, const core::JobOutput& after) {
  const std::string path = yaml_scalar(after.path) + ": ";
  if (!after.compare) return {path + "not compared at all; any result in it is unverified"};
  std::vector<std::string> warnings;
  if (after.ignore_lines != before.ignore_lines) {
    warnings.push_back(path + "the masked fields are not compared; check that none is a result");
  }
  if (after.comparator != before.comparator) {
    const std::string uncaught = uncaught_errors(after.comparator);
    if (!uncaught.empty()) warnings.push_back(path + "the tolerance does not catch " + uncaught);
    if (after.comparator.starts_with("content") && !before.comparator.starts_with("content")) {
      warnings.push_back(path + "dates, history and the layout of the file are not compared");
    }
  }
  if (after.print != before.print)
    warnings.push_back(path + "only what the command prints is compared");
  if (after.unpack && !before.unpack) warnings.push_back(path + "archive metadata is not compared");
  return warnings;
}

}  // namespace

std::string outputs_yaml(const std::vector<core::JobOutput>& outputs) {
  std::string text = "outputs:\n";
  for (const core::JobOutput& output : outputs) {
    std::string keys;
    if (output.comparator != "exact") {
      keys += "    comparator: " + yaml_scalar(output.comparator) + '\n';
    }
    if (output.optional) keys += "    optional: true\n";
    if (!output.compare) keys += "    compare: false\n";
    if (!output.print.empty()) keys += "    print: " + yaml_scalar(output.print) + '\n';
    if (output.unpack) keys += "    unpack: true\n";
    if (!output.ignore_lines.empty()) keys += "    ignore_lines:\n";
    for (const std::string& pattern : output.ignore_lines) {
      keys += "      - " + yaml_scalar(pattern) + '\n';
    }
    text += (keys.empty() ? "  - " : "  - path: ") + yaml_scalar(output.path) + '\n' + keys;
  }
  return text;
}

Json to_json(const Diagnosis& diagnosis, const std::vector<core::JobOutput>& outputs) {
  Json json;
  const auto add_list = [&](const std::string& key, const auto& items, const auto& convert) {
    json[key] = Json::array();
    for (std::size_t i = 0; i < std::min(items.size(), most_listed_files); ++i) {
      json[key].push_back(convert(items[i]));
    }
    json[key + "_count"] = items.size();
  };
  const auto as_it_is = [](const std::string& name) { return name; };
  add_list("differing", diagnosis.differing, differing_json);
  add_list("agreeing", diagnosis.agreeing, as_it_is);
  add_list("uncompared", diagnosis.uncompared, as_it_is);
  if (diagnosis.changes.empty()) return json;
  const std::vector<core::JobOutput> changed = with_changes(outputs, diagnosis.changes);
  // As comments, the warnings are shown wherever the hint is.
  std::string comments;
  Json warnings = Json::array();
  for (const OutputChange& change : diagnosis.changes) {
    for (const std::string& warning : warnings_of(outputs[change.output], change.rules)) {
      comments += "# " + warning + '\n';
      warnings.push_back(warning);
    }
  }
  if (diagnosis.leaves_other_class) {
    const std::string warning =
        "another host class still differs; if the program amplifies rounding, also set "
        "'redundancy: {hr: uarch}'";
    comments += "# " + warning + '\n';
    warnings.push_back(warning);
  }
  json["suggestion"] = {{"yaml", comments + outputs_yaml(changed)},
                        {"outputs", Json::array()},
                        {"warnings", warnings}};
  // sbatch has one comparator for all outputs.
  const core::JobOutput& first = outputs[diagnosis.changes.front().output];
  if (diagnosis.shared.comparator == "content" ||
      (!diagnosis.shared.comparator.empty() && first.comparator.starts_with("content"))) {
    json["suggestion"]["shared_comparator"] = with_remedy(first, diagnosis.shared).comparator;
  }
  for (const core::JobOutput& output : changed) {
    json["suggestion"]["outputs"].push_back(output_json(output));
  }
  return json;
}

}  // namespace nexa::verify::compare
