#include "cli/sim/policy.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "base/text/words.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/common/table.hpp"
#include "cli/sim/policy_new.hpp"
#include "core/policy_component.hpp"
#include "core/suggest.hpp"
#include "experiment/run/sim_inputs.hpp"
#include "formats/config/policy_check.hpp"
#include "formats/config/policy_sections.hpp"
#include "formats/config/policy_text.hpp"
#include "ledger/policy_descriptor.hpp"
#include "scheduler/policy_set.hpp"

namespace nexa::cli {

namespace {

using core::FieldInfo;
using core::FieldKind;
using Json = nlohmann::ordered_json;

/// A policy of any module, as it is listed and described.
struct ListedPolicy {
  std::string_view name;
  std::string_view doc;
  std::vector<std::string> kinds;
  std::vector<FieldInfo> fields;
};

std::vector<std::string> kinds_of(const scheduler::PolicyDescriptor& policy) {
  std::vector<std::string> kinds;
  if (policy.orders) kinds.emplace_back("order");
  if (policy.filters) kinds.emplace_back("filter");
  if (policy.scores) kinds.emplace_back("score");
  if (policy.backfills) kinds.emplace_back("backfill");
  return kinds;
}

/// Those of the scheduler first, each module's by name.
std::vector<ListedPolicy> listed_policies() {
  std::vector<ListedPolicy> policies;
  for (const scheduler::PolicyDescriptor* policy : scheduler::all_policies()) {
    policies.push_back({policy->name, policy->doc, kinds_of(*policy), policy->fields()});
  }
  for (const ledger::PolicyDescriptor* policy : ledger::all_policies()) {
    const char* const kind = policy->prices() ? "price" : "reward";
    policies.push_back({policy->name, policy->doc, {kind}, policy->fields()});
  }
  return policies;
}

/// What stands before a policy of this kind where it is used.
std::string option_for(const std::string& kind) {
  return kind == "price" || kind == "reward" ? kind + ": " : "--policy ";
}

bool has_range(const FieldInfo& field) {
  return field.kind == FieldKind::integer || field.kind == FieldKind::real ||
         field.kind == FieldKind::list;
}

std::string range_text(const FieldInfo& field) {
  if (field.kind == FieldKind::flag) return "true or false";
  if (field.kind == FieldKind::formula) return "a formula";
  if (!has_range(field)) return "a name";
  std::string text = fmt::format("{} to {}", field.minimum, field.maximum);
  if (!field.unit.empty()) text += ' ' + std::string(field.unit);
  return text;
}

Json to_json(const FieldInfo& field) {
  Json json{{"name", field.name}, {"type", core::name_of(field.kind)}};
  if (has_range(field)) {
    json["minimum"] = field.minimum;
    json["maximum"] = field.maximum;
  }
  json["unit"] = field.unit;
  json["default"] = field.default_text;
  json["doc"] = field.doc;
  return json;
}

Json to_json(const ListedPolicy& policy) {
  Json json{{"name", policy.name},
            {"kinds", policy.kinds},
            {"doc", policy.doc},
            {"parameters", Json::array()}};
  for (const FieldInfo& field : policy.fields) json["parameters"].push_back(to_json(field));
  return json;
}

int list_policies(const GlobalOptions& options) {
  if (options.json) {
    Json document{{"schema", "nexa.policy_list/1"}, {"policies", Json::array()}};
    for (const ListedPolicy& policy : listed_policies()) {
      document["policies"].push_back(to_json(policy));
    }
    base::print(document.dump(2) + '\n');
    return exit_done;
  }
  Table table({"NAME", "KIND", "WHAT IT DOES"});
  const std::vector<ListedPolicy> policies = listed_policies();
  for (const char* const kind : {"order", "backfill", "filter", "score", "price", "reward"}) {
    for (const ListedPolicy& policy : policies) {
      if (policy.kinds.front() != kind) continue;
      table.add(
          {std::string(policy.name), base::comma_separated(policy.kinds), std::string(policy.doc)});
    }
  }
  base::print(table.text(options));
  return exit_done;
}

/// How to write a policy with its first parameter.
std::string use_text(const ListedPolicy& policy) {
  std::string text = "\nUse: " + option_for(policy.kinds.front()) + std::string(policy.name);
  if (!policy.fields.empty()) {
    const FieldInfo& first = policy.fields.front();
    text += fmt::format(":{}={}", first.name, first.default_text);
  }
  return text + '\n';
}

std::string doc_text(const ListedPolicy& policy, const GlobalOptions& options) {
  std::string text =
      fmt::format("{} ({})\n{}\n", policy.name, base::comma_separated(policy.kinds), policy.doc);
  if (policy.fields.empty()) return text + "\nIt has no parameters.\n" + use_text(policy);
  Table table({"PARAMETER", "TYPE", "RANGE", "DEFAULT", "MEANING"});
  for (const FieldInfo& field : policy.fields) {
    table.add({std::string(field.name), core::name_of(field.kind), range_text(field),
               field.default_text, std::string(field.doc)});
  }
  return text + '\n' + table.text(options) + use_text(policy);
}

int document_policy(const std::string& name, const GlobalOptions& options) {
  const std::vector<ListedPolicy> policies = listed_policies();
  const auto policy = std::find_if(policies.begin(), policies.end(),
                                   [&](const ListedPolicy& each) { return each.name == name; });
  if (policy == policies.end()) {
    std::vector<std::string_view> known;
    for (const ListedPolicy& each : policies) known.push_back(each.name);
    return report_error({.code = core::ErrorCode::not_found,
                         .message = "unknown policy '" + name + "'",
                         .hint = core::suggestion(name, known),
                         .where = {}},
                        options);
  }
  if (options.json) {
    Json document{{"schema", "nexa.policy/1"}};
    document.update(to_json(*policy));
    base::print(document.dump(2) + '\n');
  } else {
    base::print(doc_text(*policy, options));
  }
  return exit_done;
}

/// `money` has the price and the reward policy, if a file sets them.
int report_checked(const std::string& text, const GlobalOptions& options,
                   const std::map<std::string, std::string>& money = {}) {
  Json document{{"schema", "nexa.policy_check/1"}, {"ok", true}, {"policy", text}};
  std::string lines = "ok: " + text + '\n';
  for (const auto& [kind, policy] : money) {
    document[kind] = policy;
    lines += fmt::format("{}: {}\n", kind, policy);
  }
  base::print(options.json ? document.dump(2) + '\n' : lines);
  return exit_done;
}

/// A price or reward policy, which is never part of a set of scheduling policies.
int check_money_policy(const ledger::PolicyDescriptor& policy, const std::string& text,
                       const GlobalOptions& options) {
  core::Error error;
  if (policy.prices()) {
    const auto made = ledger::make_price_policy(text);
    if (made) return report_checked(text, options);
    error = made.error();
  } else {
    const auto made = ledger::make_reward_policy(text);
    if (made) return report_checked(text, options);
    error = made.error();
  }
  return report_error(error, options);
}

int check_one_policy(const std::string& text_or_file, const GlobalOptions& options) {
  const auto* money = ledger::find_policy(core::policy_name_of(text_or_file));
  if (money != nullptr) return check_money_policy(*money, text_or_file, options);
  base::Diagnostics diagnostics;
  const auto policy = experiment::load_policy_option("policy", text_or_file, diagnostics);
  if (policy) formats::check_policy(*policy, formats::check_policy_component, diagnostics);
  const auto credits =
      policy ? formats::check_sections(*policy, diagnostics) : formats::CreditSource{};
  if (!diagnostics.ok()) return report_errors(diagnostics, options);
  const auto set = scheduler::parse_policy_set(policy->text);
  if (!set) return report_error(set.error(), options);
  const formats::KeyPlaces keys = formats::policy_keys(*policy);
  std::map<std::string, std::string> written;
  if (keys.contains("credits.price")) written["price"] = credits.price;
  if (keys.contains("credits.reward")) written["reward"] = credits.reward;
  return report_checked(set->text, options, written);
}

int start_policy(const NewPolicy& policy, const GlobalOptions& options) {
  const auto path = write_new_policy(policy);
  if (!path) return report_error(path.error(), options);
  if (options.json) {
    base::print(Json{{"schema", "nexa.policy_new/1"}, {"file", *path}}.dump(2) + '\n');
  } else {
    base::print(fmt::format("wrote {}\nnext: edit it, run 'make build', try {}{}\n", *path,
                            option_for(policy.kind), policy.name));
  }
  return exit_done;
}

void add_check_and_new(CLI::App& policy, CommandContext& context) {
  CLI::App* check = add_command(policy, "check", "Validate a policy string or file",
                                "Examples:\n"
                                "  nexa policy check sjf+easy:order=saf\n"
                                "  nexa policy check tuned.yaml");
  const auto text = std::make_shared<std::string>();
  check->add_option("policy", *text, "Policy string as for --policy, or a policy file")
      ->type_name("TEXT|FILE.yaml")
      ->required();
  check->callback(
      [text, &context] { context.exit_code = check_one_policy(*text, context.options); });

  CLI::App* start = add_command(policy, "new", "Create the source file of a new policy",
                                "Examples:\n"
                                "  nexa policy new shortest_first\n"
                                "  nexa policy new no_slow_nodes --kind filter");
  const auto created = std::make_shared<NewPolicy>();
  start->add_option("name", created->name, "Name of the policy and its source file")
      ->type_name("NAME")
      ->required();
  start->add_option("--kind", created->kind, "order, filter, score, backfill, price or reward")
      ->check(CLI::IsMember({"order", "filter", "score", "backfill", "price", "reward"}))
      ->type_name("KIND");
  start
      ->add_option("-o,--dir,--out,--output", created->folder,
                   "Output directory (default: scheduler/policies or ledger/policies)")
      ->type_name("DIR");
  start->callback(
      [created, &context] { context.exit_code = start_policy(*created, context.options); });
}

}  // namespace

void add_policy_commands(CLI::App& root, CommandContext& context) {
  CLI::App* policy =
      root.add_subcommand("policy", "List, validate and create scheduling and credit policies");
  policy->require_subcommand(1);
  policy->fallthrough();
  policy->footer(
      "Examples:\n"
      "  nexa policy list\n"
      "  nexa policy doc easy");
  CLI::App* list = add_command(*policy, "list", "List all policies",
                               "Examples:\n"
                               "  nexa policy list\n"
                               "  nexa policy list --json");
  list->callback([&context] { context.exit_code = list_policies(context.options); });
  CLI::App* doc = add_command(*policy, "doc", "Describe one policy and its parameters",
                              "Examples:\n"
                              "  nexa policy doc easy\n"
                              "  nexa policy doc lowest_tier --json");
  const auto name = std::make_shared<std::string>();
  doc->add_option("name", *name, "Policy name")->type_name("NAME")->required();
  doc->callback([name, &context] { context.exit_code = document_policy(*name, context.options); });
  add_check_and_new(*policy, context);
}

}  // namespace nexa::cli
