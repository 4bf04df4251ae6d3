#include "cli/result/result.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "base/os/atomic_file.hpp"
#include "base/text/words.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/common/table.hpp"
#include "cli/result/comparison_report.hpp"
#include "core/suggest.hpp"
#include "formats/results/output_guard.hpp"
#include "verify/compare/ensemble_files.hpp"
#include "verify/compare/result_comparer.hpp"

namespace nexa::cli {

namespace {

using validator::compare::Agreement;
using validator::compare::ComparatorInfo;
using Parameter = core::FieldInfo;
using ParameterKind = core::FieldKind;
using Json = nlohmann::ordered_json;

struct CompareArguments {
  std::string a;
  std::string b;
  std::string comparator = "exact";
};

int verdict_exit_code(Agreement agreement) {
  switch (agreement) {
    case Agreement::equal:
      return exit_done;
    case Agreement::different:
      return exit_failed;
    case Agreement::incomparable:
      break;
  }
  return exit_usage;
}

int run_compare(const CompareArguments& arguments, const GlobalOptions& options) {
  auto comparator = validator::compare::parse_comparator(arguments.comparator);
  if (!comparator) {
    core::Error error = comparator.error();
    error.message = "--comparator: " + error.message;
    return report_error(error, options);
  }
  const auto comparer = verify::compare::ResultComparer::prepare(std::move(*comparator));
  if (!comparer) return report_error(comparer.error(), options);
  const auto found = comparer->compare(arguments.a, arguments.b);
  if (!found) return report_error(found.error(), options);
  const std::string text = options.json ? comparison_json(*found, comparer->identity())
                                        : comparison_text(*found, comparer->identity());
  base::print(text);
  return verdict_exit_code(found->agreement);
}

std::string parameter_range(const Parameter& field) {
  if (field.kind == ParameterKind::file) return "a path";
  std::string text;
  if (field.kind == ParameterKind::choice) {
    for (const std::string_view choice : field.choices) {
      text += (text.empty() ? "" : " ") + std::string(choice);
    }
    return text;
  }
  text = field.kind == ParameterKind::integer
             ? fmt::format("{:.0f} to {:.0f}", field.minimum, field.maximum)
             : fmt::format("{} to {:.4g}", field.minimum, field.maximum);
  return field.unit.empty() ? text : text + ' ' + std::string(field.unit);
}

Json parameter_json(const Parameter& field) {
  Json json{{"name", field.name}, {"type", core::name_of(field.kind)}};
  if (field.kind == ParameterKind::real || field.kind == ParameterKind::integer) {
    json["minimum"] = field.minimum;
    json["maximum"] = field.maximum;
  }
  if (field.kind == ParameterKind::choice) {
    json["choices"] = std::vector<std::string>(field.choices.begin(), field.choices.end());
  }
  json["unit"] = field.unit;
  json["default"] = field.default_text;
  json["doc"] = field.doc;
  return json;
}

Json to_json(const ComparatorInfo& info) {
  Json json{{"name", info.name},       {"version", info.version}, {"doc", info.doc},
            {"example", info.example}, {"rules", info.has_rules}, {"parameters", Json::array()}};
  for (const Parameter& field : info.fields) json["parameters"].push_back(parameter_json(field));
  return json;
}

int list_comparators(const GlobalOptions& options) {
  const std::vector<ComparatorInfo> all = validator::compare::all_comparators();
  if (options.json) {
    Json document{{"schema", "nexa.comparator_list/1"}, {"comparators", Json::array()}};
    for (const ComparatorInfo& info : all) document["comparators"].push_back(to_json(info));
    base::print(document.dump(2) + '\n');
    return exit_done;
  }
  Table table({"NAME", "VERSION", "WHAT IT COMPARES", "EXAMPLE"});
  for (const ComparatorInfo& info : all) {
    table.add({std::string(info.name), std::to_string(info.version), std::string(info.doc),
               std::string(info.example)});
  }
  base::print(table.text(options));
  return exit_done;
}

std::string doc_text(const ComparatorInfo& info, const GlobalOptions& options) {
  std::string text = fmt::format("{} (version {})\n{}\n", info.name, info.version, info.doc);
  if (info.fields.empty()) {
    text += "\nIt has no parameters.\n";
  } else {
    Table table({"PARAMETER", "TYPE", "RANGE", "DEFAULT", "MEANING"});
    for (const Parameter& field : info.fields) {
      table.add({std::string(field.name), core::name_of(field.kind), parameter_range(field),
                 field.default_text, std::string(field.doc)});
    }
    text += '\n' + table.text(options);
  }
  if (info.has_rules) {
    text +=
        "\nRules override parameters for selected objects: append +/PATTERN:name=value,... In a\n"
        "pattern, * matches any part of one name and ** any path. The last matching rule "
        "applies.\n";
  }
  return text + fmt::format("\nUse: --comparator {}\n", info.example);
}

int describe_comparator(const std::string& name, const GlobalOptions& options) {
  const std::vector<ComparatorInfo> all = validator::compare::all_comparators();
  std::vector<std::string_view> known;
  for (const ComparatorInfo& info : all) {
    known.push_back(info.name);
    if (info.name != name) continue;
    if (options.json) {
      Json document{{"schema", "nexa.comparator/1"}};
      document.update(to_json(info));
      base::print(document.dump(2) + '\n');
    } else {
      base::print(doc_text(info, options));
    }
    return exit_done;
  }
  return report_error({.code = core::ErrorCode::not_found,
                       .message = "unknown comparator '" + name + "'",
                       .hint = core::suggestion(name, known),
                       .where = {}},
                      options);
}

struct EnsembleArguments {
  std::string runs;
  std::string output;
};

int run_ensemble(const EnsembleArguments& arguments, const GlobalOptions& options) {
  const auto safe =
      formats::check_replaceable({{arguments.output, formats::OutputKind::ensemble_summary}});
  if (!safe) return report_error(safe.error(), options);
  const auto runs = verify::compare::read_runs(arguments.runs);
  if (!runs) return report_error(runs.error(), options);
  const auto summary = validator::compare::summarize(*runs);
  if (!summary) {
    core::Error error = summary.error();
    error.where.file = arguments.runs;
    return report_error(error, options);
  }
  if (auto written = base::write_file(arguments.output, verify::compare::summary_json(*summary));
      !written) {
    return report_error(written.error(), options);
  }
  if (options.json) {
    base::print(Json{{"schema", "nexa.result_ensemble/1"},
                     {"file", arguments.output},
                     {"runs", summary->runs},
                     {"variables", summary->variables.size()},
                     {"constants", summary->constants.size()},
                     {"components", summary->components.size()}}
                    .dump(2, ' ', false, Json::error_handler_t::replace) +
                '\n');
  } else {
    base::print(
        fmt::format("wrote {}: {} runs, {} varying and {} constant variables, {} components\n",
                    arguments.output, summary->runs, summary->variables.size(),
                    summary->constants.size(), summary->components.size()));
  }
  return exit_done;
}

void add_compare(CLI::App& result, CommandContext& context) {
  CLI::App* command = add_command(
      result, "compare", "Compare two results and report the first difference",
      "Exit code 0: equal; 1: different; 2: usage error, or the results cannot be compared.\n"
      "'nexa result comparators' lists the available comparators.\n\n"
      "Examples:\n"
      "  nexa result compare a.txt b.txt --comparator absrel:rtol=1e-6\n"
      "  nexa result compare run1/ run2/ --comparator hdf5:rtol=1e-6+/log/**:check=presence");
  const auto arguments = std::make_shared<CompareArguments>();
  command->add_option("a", arguments->a, "First result: a file or a directory")
      ->type_name("A")
      ->required();
  command->add_option("b", arguments->b, "Second result")->type_name("B")->required();
  command->add_option("--comparator", arguments->comparator, "Comparator (default: exact)")
      ->type_name("NAME[:PARAMETER=VALUE,...]");
  command->callback(
      [arguments, &context] { context.exit_code = run_compare(*arguments, context.options); });
}

void add_comparators(CLI::App& result, CommandContext& context) {
  CLI::App* command = add_command(result, "comparators", "List the comparators, or describe one",
                                  "Examples:\n"
                                  "  nexa result comparators\n"
                                  "  nexa result comparators hdf5");
  const auto name = std::make_shared<std::string>();
  command->add_option("name", *name, "Comparator name")->type_name("NAME");
  command->callback([name, &context] {
    context.exit_code = name->empty() ? list_comparators(context.options)
                                      : describe_comparator(*name, context.options);
  });
}

void add_ensemble(CLI::App& result, CommandContext& context) {
  CLI::App* command = add_command(
      result, "ensemble", "Summarise trusted runs for the 'ensemble' comparator",
      "The first line of the table names the variables; each following line is one run.\n\n"
      "Examples:\n"
      "  nexa result ensemble trusted.csv --output trusted.json\n"
      "  nexa result ensemble means.csv -o means.json --json");
  const auto arguments = std::make_shared<EnsembleArguments>();
  command->add_option("runs", arguments->runs, "Table of the trusted runs")
      ->type_name("RUNS.csv")
      ->required();
  command->add_option("-o,--output,--out", arguments->output, "Output file for the summary")
      ->type_name("FILE.json")
      ->required();
  command->callback(
      [arguments, &context] { context.exit_code = run_ensemble(*arguments, context.options); });
}

}  // namespace

void add_result_commands(CLI::App& root, CommandContext& context) {
  CLI::App* result = root.add_subcommand("result", "Compare results of replicas");
  result->require_subcommand(1);
  result->fallthrough();
  result->footer(
      "Examples:\n"
      "  nexa result compare a.txt b.txt --comparator absrel:rtol=1e-6\n"
      "  nexa result comparators");
  add_compare(*result, context);
  add_comparators(*result, context);
  add_ensemble(*result, context);
}

}  // namespace nexa::cli
