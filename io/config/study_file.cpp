#include "io/config/study_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <numbers>
#include <utility>

#include "io/config/field_helpers.hpp"
#include "io/config/policy_check.hpp"
#include "io/crypto/sha256.hpp"
#include "io/yaml/table.hpp"

namespace nexa::io {
namespace {

constexpr std::uint64_t first_training_seed = 1;
constexpr std::uint64_t first_holdout_seed = 1'000'001;  // seeds of the two must not meet

/// A part of a study that is read later, since it is a scenario, or a piece of one.
Codec<const YamlNode*> raw(ShapeKind kind, std::string expected) {
  Codec<const YamlNode*> codec;
  Shape any;
  any.kind = ShapeKind::mapping;
  any.open = true;
  any.parts = {Shape{}};
  any.parts[0].kind = ShapeKind::any;
  codec.shape = any;
  if (kind == ShapeKind::list) {
    codec.shape = Shape{};
    codec.shape.kind = kind;
    codec.shape.parts = {any};
  }
  codec.shape.expected = expected;
  const YamlKind wanted = kind == ShapeKind::list ? YamlKind::sequence : YamlKind::mapping;
  codec.decode = [expected = std::move(expected), wanted](const Cursor& at, const YamlNode*& out) {
    if (at.node().kind != wanted) {
      at.mismatch(expected);
    } else {
      out = &at.node();
    }
  };
  return codec;
}

struct ObjectiveFields {
  std::optional<Located<std::string>> minimize;
  std::optional<Located<std::string>> maximize;
};

Codec<StudyObjective> objective_codec() {
  Table<ObjectiveFields> table("a mapping with 'minimize' or 'maximize'");
  const auto figure = [] { return located(text("a metric such as bounded_slowdown.mean")); };
  table
      .optional("minimize", &ObjectiveFields::minimize, figure(),
                "metric of 'nexa sim run --json' to minimize")
      .optional("maximize", &ObjectiveFields::maximize, figure(),
                "metric of 'nexa sim run --json' to maximize")
      .check([](const Cursor& at, const ObjectiveFields& fields) {
        if (fields.minimize.has_value() == fields.maximize.has_value()) {
          at.error("an objective needs either 'minimize' or 'maximize'");
        }
      });
  Codec<StudyObjective> codec;
  codec.shape = table.shape();
  codec.decode = [table](const Cursor& at, StudyObjective& out) {
    ObjectiveFields fields;
    table.decode(at, fields);
    out.maximize = fields.maximize.has_value();
    if (fields.minimize) out.figure = *fields.minimize;
    if (fields.maximize) out.figure = *fields.maximize;
  };
  return codec;
}

Codec<StudyConstraint> constraint_codec() {
  Table<StudyConstraint> table("a mapping with 'figure' and a bound");
  table
      .required("figure", &StudyConstraint::figure,
                located(text("a metric such as wrong_accepted")),
                "metric whose mean over all runs is bounded")
      .optional("at_most", &StudyConstraint::at_most, real(), "upper bound")
      .optional("at_least", &StudyConstraint::at_least, real(), "lower bound")
      .optional("times_default", &StudyConstraint::times_default, real(),
                "upper bound, as a multiple of the default baseline's value in the same run")
      .check([](const Cursor& at, const StudyConstraint& fields) {
        if (!fields.at_most && !fields.at_least && !fields.times_default) {
          at.error("a constraint needs 'at_most', 'at_least' or 'times_default'");
        }
        if (fields.times_default && *fields.times_default <= 0) {
          at.error("'times_default' must be greater than 0");
        }
      });
  return table.codec();
}

Table<StudySearch> search_table() {
  const auto count = [](std::int64_t low, std::int64_t high) {
    return as<std::size_t>(integer({low, high}));
  };
  Table<StudySearch> table("a mapping of search settings");
  table
      .optional("sampler", &StudySearch::sampler,
                choice<SamplerKind>({"automatic", "random", "sobol", "cma_es", "tpe", "nsga2"}),
                "search algorithm; automatic: nsga2 for several objectives, tpe if any parameter "
                "is a choice, otherwise cma_es")
      .optional("runs", &StudySearch::runs, as<std::uint64_t>(integer({1, largest_count})),
                "budget of simulations, excluding the hold-out; a shortened run counts as its "
                "fraction of a full one")
      .optional(
          "prefix", &StudySearch::prefix, real(),
          "fraction of the jobs that each run simulates before the finals, which simulate all jobs")
      .optional("batch", &StudySearch::batch, count(0, 100'000),
                "number of trials proposed at once; 0: chosen by the sampler")
      .optional("first_blocks", &StudySearch::first_blocks, count(1, 100'000),
                "number of runs of each trial before any trial is dropped")
      .optional("finalists", &StudySearch::finalists, count(1, 1000),
                "number of trials that may complete all runs in the finals")
      .optional("wave", &StudySearch::wave, count(1, 1'000'000),
                "minimum number of runs available to execute in parallel; on a large machine, set "
                "it to the number of processors")
      .optional("level", &StudySearch::level, real(),
                "significance level: probability of dropping a trial that is as good as the best")
      .check([](const Cursor& at, const StudySearch& search) {
        if (search.level <= 0 || search.level >= 1) at.error("'level' must be between 0 and 1");
        if (search.prefix <= 0 || search.prefix > 1) {
          at.error("'prefix' must be greater than 0 and at most 1");
        }
      });
  return table;
}

struct StudyFields : StudyOptions {
  const YamlNode* scenario = nullptr;
  const YamlNode* baselines = nullptr;
  const YamlNode* training = nullptr;
  std::optional<const YamlNode*> holdout;
};

Table<StudyFields> study_table() {
  using Fields = StudyFields;
  Table<Fields> table("a mapping that describes a study");
  table.required("name", inherited<Fields>(&StudyOptions::name), name(), "short name of the study")
      .optional("seed", inherited<Fields>(&StudyOptions::seed),
                as<std::uint64_t>(integer({0, INT64_MAX})), "random seed of the search")
      .required("scenario", &Fields::scenario,
                raw(ShapeKind::mapping, "a scenario with 'tune' in place of each value to tune"),
                "keys of a scenario file; write {tune: [a, b]} or {tune: {from: 1, to: 9}} for "
                "each value to tune")
      .required("baselines", &Fields::baselines,
                raw(ShapeKind::mapping, "a mapping from names to scenario keys"),
                "configurations to compare the result with, as overrides of scenario keys; the "
                "first is the default")
      .required("training", &Fields::training,
                raw(ShapeKind::list, "a list of mappings with scenario keys"),
                "instances to tune on: overrides of scenario keys, with 'name', 'seeds' or 'parts'")
      .optional("holdout", &Fields::holdout,
                raw(ShapeKind::list, "a list of mappings with scenario keys"),
                "instances on which the result is evaluated, in the same form as 'training'")
      .required("objectives", inherited<Fields>(&StudyOptions::objectives),
                list_of(objective_codec(), "a list of objectives", {1, 10}),
                "metrics to minimize or maximize")
      .optional("constraints", inherited<Fields>(&StudyOptions::constraints),
                list_of(constraint_codec(), "a list of constraints", {0, 10}),
                "bounds that the result must satisfy")
      .optional("search", inherited<Fields>(&StudyOptions::search), search_table().codec(),
                "search algorithm and budget")
      .optional(
          "journal", inherited<Fields>(&StudyOptions::journal), text("a file name"),
          "file that records all runs, relative to the current directory; default: out/NAME.jsonl");
  return table;
}

/// What an instance has beside keys of a scenario.
struct InstanceFields {
  struct Parts {
    std::uint64_t jobs = 0;
    std::uint32_t count = 0;
    std::uint64_t skip = 0;
  };
  std::string name;
  std::uint32_t seeds = 1;
  std::optional<Parts> parts;
};

Table<InstanceFields> instance_table() {
  using Parts = InstanceFields::Parts;
  Table<Parts> parts("a mapping that describes the parts of a trace");
  parts
      .required("jobs", &Parts::jobs, as<std::uint64_t>(integer({1, largest_count})),
                "number of jobs in each part")
      .required("count", &Parts::count, number({1, 100'000}), "number of consecutive parts")
      .optional("skip", &Parts::skip, as<std::uint64_t>(integer({0, largest_count})),
                "number of jobs to skip before the first part");
  Table<InstanceFields> table("a mapping that describes an instance");
  table.required("name", &InstanceFields::name, name(), "name of the instance in tables")
      .optional("seeds", &InstanceFields::seeds, number({1, 100'000}),
                "number of runs, each with a different seed")
      .optional("parts", &InstanceFields::parts, parts.codec(),
                "splits the trace into parts, with one run for each");
  return table;
}

bool is_of_instance(std::string_view key) {
  return key == "name" || key == "seeds" || key == "parts";
}

const YamlEntry* find_entry(const YamlNode& mapping, std::string_view key) {
  const auto found = std::find_if(mapping.entries.begin(), mapping.entries.end(),
                                  [&](const YamlEntry& entry) { return entry.key == key; });
  return found == mapping.entries.end() ? nullptr : &*found;
}

/// Puts an entry into a mapping, in the place of one with the same key.
void replace(YamlNode& mapping, const YamlEntry& entry) {
  for (YamlEntry& old : mapping.entries) {
    if (old.key == entry.key) {
      old = entry;
      return;
    }
  }
  mapping.entries.push_back(entry);
}

void set_number(YamlNode& mapping, const char* key, std::uint64_t value, YamlDocument& document) {
  YamlNode& node = document.new_node();
  node.kind = YamlKind::scalar;
  node.mark = mapping.mark;
  node.text = std::to_string(value);
  replace(mapping, {key, mapping.mark, &node});
}

/// Whether another seed can give other figures.
bool depends_on_seed(const ScenarioSpec& spec) {
  const std::vector<TierRule>& rules = spec.workload.tiers;
  // The phases of Slurm's timers are drawn, and that policy is the default for a slurm.conf.
  const bool has_timers = spec.keys.contains("policy")
                              ? spec.policy.text.find("slurm") != std::string::npos
                              : spec.platform.value.ends_with(".conf");
  return has_timers || spec.workload.synthetic || spec.validation || spec.economy ||
         !spec.requesters.empty() || !spec.availability.empty() ||
         std::any_of(rules.begin(), rules.end(),
                     [](const auto& rule) { return rule.share_ppm < TierRule{}.share_ppm; });
}

using Digests = std::map<const YamlNode*, std::string>;

/// A file is whatever stands under a name that the study has, seen from its folder.
void collect_digests(const YamlNode& node, const std::filesystem::path& folder, Digests& digests) {
  if (node.kind == YamlKind::scalar && !node.text.empty()) {
    const std::filesystem::path path = folder / node.text;
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(path, ignored)) return;
    if (const auto digest = sha256_file(path)) digests[&node] = core::to_hex(*digest);
  }
  for (const YamlNode* item : node.items) collect_digests(*item, folder, digests);
  for (const YamlEntry& entry : node.entries) {
    if (entry.key != "outputs") collect_digests(*entry.value, folder, digests);
  }
}

/// A scalar, with the digest of the file that it names.
std::string text_of(const YamlNode& node, const Digests& digests) {
  const auto digest = digests.find(&node);
  return digest == digests.end() ? node.text
                                 : fmt::format("{} (sha256 {})", node.text, digest->second);
}

/// The value such that equal ones have equal texts.
void append_text(const YamlNode& node, const Digests& digests, std::string& out) {
  switch (node.kind) {
    case YamlKind::null:
      out += '~';
      return;
    case YamlKind::scalar:
      out += quoted_text(text_of(node, digests));
      return;
    case YamlKind::sequence:
      out += '[';
      for (const YamlNode* item : node.items) {
        append_text(*item, digests, out);
        out += ',';
      }
      out += ']';
      return;
    case YamlKind::mapping:
      out += '{';
      for (const YamlEntry& entry : node.entries) {
        out += quoted_text(entry.key) + ':';
        append_text(*entry.value, digests, out);
        out += ',';
      }
      out += '}';
  }
}

void collect_texts(const YamlNode& node, const Digests& digests, const std::string& path,
                   std::map<std::string, std::string>& texts) {
  if (node.kind == YamlKind::null || node.kind == YamlKind::scalar) {
    texts.emplace(path, text_of(node, digests));
  }
  for (std::size_t i = 0; i < node.items.size(); ++i) {
    collect_texts(*node.items[i], digests, fmt::format("{}[{}]", path, i), texts);
  }
  for (const YamlEntry& entry : node.entries) {
    collect_texts(*entry.value, digests, path.empty() ? entry.key : path + '.' + entry.key, texts);
  }
}

}  // namespace

void Study::read_baselines(const Cursor& at) {
  for (const YamlEntry& entry : at.node().entries) {
    const Cursor below = at.entry(entry);
    if (below.node().kind != YamlKind::mapping) {
      below.mismatch("a mapping with scenario keys, such as {policy: fcfs+easy}");
      continue;
    }
    baselines_.push_back(entry.key);
    baseline_nodes_.push_back(&below.node());
    for (const YamlEntry& open : scenario_->entries) {
      if (!open_.has_below(*open.value) || find_entry(below.node(), open.key) != nullptr) continue;
      below.error(fmt::format("{} does not set the tuned key {}", in_quotes(below.path()),
                              in_quotes(open.key)),
                  fmt::format("set '{}' for this baseline", open.key));
    }
  }
  if (at.node().entries.empty()) {
    at.error("a study needs a baseline, such as {default: {policy: fcfs+easy}}");
  }
}

void Study::read_instances(const Cursor& at, std::uint64_t first_seed,
                           std::vector<StudyBlock>& blocks) {
  static const Table<InstanceFields> table = instance_table();
  std::vector<std::vector<StudyBlock>> by_instance;
  for (std::size_t i = 0; i < at.node().items.size(); ++i) {
    const Cursor item = at.item(i);
    if (item.node().kind != YamlKind::mapping) {
      item.mismatch("a mapping with scenario keys");
      continue;
    }
    YamlDocument own(document_->source());
    YamlNode& keys = own.new_node();
    keys = item.node();
    std::erase_if(keys.entries, [](const YamlEntry& e) { return !is_of_instance(e.key); });
    own.set_root(keys);
    InstanceFields fields;
    table.decode(Cursor(own, at.diagnostics()), fields);
    const std::size_t instance = instances_.size();
    instances_.push_back(fields.name);
    instance_nodes_.push_back(&item.node());
    std::vector<StudyBlock>& runs = by_instance.emplace_back();
    const std::uint32_t parts = fields.parts ? fields.parts->count : 1;
    const std::uint32_t count = fields.seeds * parts;
    for (std::uint32_t run = 0; run < count; ++run) {
      StudyBlock block{.name = fields.name, .instance = instance, .seed = first_seed + run / parts};
      if (count > 1) block.name += fmt::format(" {}/{}", run + 1, count);
      if (fields.parts) {
        block.skip = fields.parts->skip + run % parts * fields.parts->jobs;
        block.first = fields.parts->jobs;
      }
      runs.push_back(std::move(block));
    }
  }
  // One of each in turn, so that the first runs have seen them all.
  for (std::size_t round = 0, before = SIZE_MAX; before != blocks.size(); ++round) {
    before = blocks.size();
    for (const auto& runs : by_instance) {
      if (round < runs.size()) blocks.push_back(runs[round]);
    }
  }
}

YamlDocument Study::document_of(const StudySetting& setting, const StudyBlock& block) const {
  YamlDocument document(document_->source());
  YamlNode& root = document.new_node();
  root = *scenario_;
  const auto is_replaced = [&](const std::string& key) {
    return setting.baseline && find_entry(*baseline_nodes_[*setting.baseline], key) != nullptr;
  };
  OpenValues::Texts texts(open_.all().size());
  for (YamlEntry& entry : root.entries) {
    if (is_replaced(entry.key)) continue;
    entry.value = &open_.close(*entry.value, setting.places, document, texts);
  }
  for (const YamlEntry& entry : instance_nodes_[block.instance]->entries) {
    if (!is_of_instance(entry.key)) replace(root, entry);
  }
  if (setting.baseline) {
    for (const YamlEntry& entry : baseline_nodes_[*setting.baseline]->entries) replace(root, entry);
  }
  if (block.first > 0) {
    if (const YamlEntry* const workload = find_entry(root, "workload")) {
      YamlNode& part = document.new_node();
      part = *workload->value;
      set_number(part, "skip", block.skip, document);
      set_number(part, "first", block.first, document);
      replace(root, {workload->key, workload->mark, &part});
    }
  }
  set_number(root, "seed", block.seed, document);
  YamlNode& name = document.new_node();
  name.kind = YamlKind::scalar;
  name.mark = scenario_->mark;
  name.text = options_.name;
  replace(root, {"name", scenario_->mark, &name});
  document.set_root(root);
  return document;
}

core::Result<ScenarioSpec> Study::scenario(const StudySetting& setting, const StudyBlock& block,
                                           Diagnostics& diagnostics) const {
  return load_scenario(document_of(setting, block), tiers_, diagnostics);
}

OpenValues::Texts Study::texts_at(std::span<const double> places) const {
  YamlDocument unused(document_->source());
  OpenValues::Texts texts(open_.all().size());
  static_cast<void>(open_.close(*scenario_, places, unused, texts));
  return texts;
}

std::vector<std::pair<std::string, std::string>> Study::values_at(
    std::span<const double> places) const {
  std::vector<std::pair<std::string, std::string>> values;
  const OpenValues::Texts texts = texts_at(places);
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (texts[i]) values.emplace_back(open_.all()[i].name, *texts[i]);
  }
  return values;
}

std::string Study::identity(const StudySetting& setting, const StudyBlock& block) const {
  std::string text;
  append_text(document_of(setting, block).root(), digests_, text);
  if (block.prefix < 1) text += fmt::format(" prefix {}", block.prefix);
  return text;
}

std::map<std::string, std::string> Study::texts() const {
  std::map<std::string, std::string> texts;
  collect_texts(document_->root(), digests_, {}, texts);
  return texts;
}

std::map<std::string, std::string> Study::files() const {
  std::map<std::string, std::string> files;
  for (const auto& [node, digest] : digests_) files.emplace(node->text, digest);
  return files;
}

void Study::check(const StudySetting& setting, const StudyBlock& block,
                  Diagnostics& diagnostics) const {
  const auto spec = scenario(setting, block, diagnostics);
  if (spec) check_policy(spec->policy, check_policy_component, diagnostics);
}

/// Equal runs would be taken for so many proofs.
void Study::check_seeds(const StudyBlock& block, Diagnostics& diagnostics) const {
  const auto is_repeated = [&block](const StudyBlock& other) {
    return other.instance == block.instance && other.seed != block.seed;
  };
  if (std::none_of(training_.begin(), training_.end(), is_repeated) &&
      std::none_of(holdout_.begin(), holdout_.end(), is_repeated)) {
    return;
  }
  const auto spec = scenario({.baseline = 0, .places = {}}, block, diagnostics);
  if (!spec || depends_on_seed(*spec)) return;
  diagnostics.add(place_of(document_->source(), instance_nodes_[block.instance]->mark),
                  fmt::format("nothing is random in {}, so all seeds give the same run",
                              in_quotes(instances_[block.instance])),
                  "use 'parts' of the trace instead of 'seeds'");
}

/// Each instance with each baseline, and each open value with all of its choices or both ends of
/// its range: a search would come upon what is wrong there only after hours.
void Study::check_all(Diagnostics& diagnostics) const {
  std::vector<const StudyBlock*> blocks;
  for (const auto* list : {&training_, &holdout_}) {
    for (const StudyBlock& block : *list) {
      const bool is_new = std::none_of(blocks.begin(), blocks.end(), [&](const StudyBlock* known) {
        return known->instance == block.instance;
      });
      if (is_new) blocks.push_back(&block);
    }
  }
  for (std::size_t baseline = 0; baseline < baselines_.size(); ++baseline) {
    for (const StudyBlock* block : blocks) {
      check({.baseline = baseline, .places = {}}, *block, diagnostics);
    }
  }
  if (!diagnostics.ok()) return;
  for (const StudyBlock* block : blocks) check_seeds(*block, diagnostics);
  const std::vector<OpenValue>& values = open_.all();
  const auto place_of = [&](std::size_t value, std::size_t choice) {
    return (static_cast<double>(choice) + 0.5) / static_cast<double>(values[value].choices.size());
  };
  for (std::size_t i = 0; i < values.size(); ++i) {
    StudySetting setting{.baseline = {}, .places = std::vector<double>(values.size())};
    for (auto within = values[i].within; within; within = values[within->first].within) {
      setting.places[within->first] = place_of(within->first, within->second);
    }
    const std::size_t tries = std::max<std::size_t>(2, values[i].choices.size());
    for (std::size_t choice = 0; choice < tries; ++choice) {
      setting.places[i] =
          values[i].choices.empty() ? static_cast<double>(choice) : place_of(i, choice);
      check(setting, training_.front(), diagnostics);
    }
    // A key that takes integers may accept both ends of a range, and little between them.
    const bool is_wide = values[i].to - values[i].from > 1;
    if (!is_wide || values[i].step != 0 || !diagnostics.ok()) continue;
    // Values have four digits, so only the low ones of a wide range are fractions.
    for (const double part : {1.0, 1 / (values[i].to - values[i].from)}) {
      setting.places[i] = std::numbers::inv_pi * part;
      if (diagnostics.ok()) check(setting, training_.front(), diagnostics);
    }
  }
}

core::Result<Study> Study::load(const std::string& file, std::span<const std::string> tiers,
                                Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  auto document = load_yaml(file, diagnostics);
  if (!document) return diagnostics.first_error();
  Study study;
  study.document_ = std::make_shared<const YamlDocument>(std::move(*document));
  study.tiers_.assign(tiers.begin(), tiers.end());
  const Cursor root(*study.document_, diagnostics);
  static const Table<StudyFields> table = study_table();
  StudyFields fields;
  table.decode(root, fields);
  if (diagnostics.count() != errors_before) return diagnostics.first_error();
  study.options_ = static_cast<const StudyOptions&>(fields);
  if (study.options_.journal.empty()) {
    study.options_.journal = fmt::format("out/{}.jsonl", fields.name);
  }
  study.scenario_ = fields.scenario;
  const auto below = [&](const char* key) { return root.entry(*find_entry(root.node(), key)); };
  study.open_ = OpenValues::find(below("scenario"));
  if (study.open_.all().empty()) {
    below("scenario")
        .error("the scenario has no value to tune", "write {tune: [a, b]} in place of a value");
  }
  study.read_baselines(below("baselines"));
  study.read_instances(below("training"), first_training_seed, study.training_);
  if (fields.holdout) {
    study.read_instances(below("holdout"), first_holdout_seed, study.holdout_);
  }
  if (diagnostics.count() != errors_before) return diagnostics.first_error();
  if (study.training_.empty()) below("training").error("the study has no training instances");
  if (study.options_.search.prefix < 1) study.short_training_ = study.training_;
  for (StudyBlock& block : study.short_training_) {
    block.prefix = study.options_.search.prefix;
    block.name += fmt::format(", first {:.3g} %", 100 * block.prefix);
  }
  if (diagnostics.count() == errors_before) study.check_all(diagnostics);
  const std::filesystem::path folder = std::filesystem::path(file).parent_path();
  for (const char* const key : {"scenario", "baselines", "training", "holdout"}) {
    const YamlEntry* const entry = find_entry(root.node(), key);
    if (entry != nullptr) collect_digests(*entry->value, folder, study.digests_);
  }
  if (diagnostics.count() != errors_before) return diagnostics.first_error();
  return study;
}

std::string study_json_schema() {
  return json_schema(study_table().shape(), "nexapod study");
}

std::string study_reference() {
  return field_reference(study_table().shape(), "study");
}

}  // namespace nexa::io
