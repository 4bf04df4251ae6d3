#include "formats/config/study_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <numbers>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "formats/config/policy_check.hpp"
#include "formats/config/study_fields.hpp"

namespace nexa::formats {
namespace {

constexpr std::uint64_t first_training_seed = 1;
constexpr std::uint64_t first_holdout_seed = 1'000'001;  // seeds of the two must not meet

bool is_of_instance(std::string_view key) {
  return key == "name" || key == "seeds" || key == "parts";
}

const base::YamlEntry* find_entry(const base::YamlNode& mapping, std::string_view key) {
  const auto found = std::find_if(mapping.entries.begin(), mapping.entries.end(),
                                  [&](const base::YamlEntry& entry) { return entry.key == key; });
  return found == mapping.entries.end() ? nullptr : &*found;
}

/// Puts an entry into a mapping, in the place of one with the same key.
void replace(base::YamlNode& mapping, const base::YamlEntry& entry) {
  for (base::YamlEntry& old : mapping.entries) {
    if (old.key == entry.key) {
      old = entry;
      return;
    }
  }
  mapping.entries.push_back(entry);
}

void set_number(base::YamlNode& mapping, const char* key, std::uint64_t value,
                base::YamlDocument& document) {
  base::YamlNode& node = document.new_node();
  node.kind = base::YamlKind::scalar;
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

using Digests = std::map<const base::YamlNode*, std::string>;

/// A file is whatever stands under a name that the study has, seen from its folder.
void collect_digests(const base::YamlNode& node, const std::filesystem::path& folder,
                     Digests& digests) {
  if (node.kind == base::YamlKind::scalar && !node.text.empty()) {
    const std::filesystem::path path = folder / node.text;
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(path, ignored)) return;
    if (const auto digest = base::sha256_file(path)) digests[&node] = core::to_hex(*digest);
  }
  for (const base::YamlNode* item : node.items) collect_digests(*item, folder, digests);
  for (const base::YamlEntry& entry : node.entries) {
    if (entry.key != "outputs") collect_digests(*entry.value, folder, digests);
  }
}

/// A scalar, with the digest of the file that it names.
std::string text_of(const base::YamlNode& node, const Digests& digests) {
  const auto digest = digests.find(&node);
  return digest == digests.end() ? node.text
                                 : fmt::format("{} (sha256 {})", node.text, digest->second);
}

/// The value such that equal ones have equal texts.
void append_text(const base::YamlNode& node, const Digests& digests, std::string& out) {
  switch (node.kind) {
    case base::YamlKind::null:
      out += '~';
      return;
    case base::YamlKind::scalar:
      out += base::quoted_text(text_of(node, digests));
      return;
    case base::YamlKind::sequence:
      out += '[';
      for (const base::YamlNode* item : node.items) {
        append_text(*item, digests, out);
        out += ',';
      }
      out += ']';
      return;
    case base::YamlKind::mapping:
      out += '{';
      for (const base::YamlEntry& entry : node.entries) {
        out += base::quoted_text(entry.key) + ':';
        append_text(*entry.value, digests, out);
        out += ',';
      }
      out += '}';
  }
}

void collect_texts(const base::YamlNode& node, const Digests& digests, const std::string& path,
                   std::map<std::string, std::string>& texts) {
  if (node.kind == base::YamlKind::null || node.kind == base::YamlKind::scalar) {
    texts.emplace(path, text_of(node, digests));
  }
  for (std::size_t i = 0; i < node.items.size(); ++i) {
    collect_texts(*node.items[i], digests, fmt::format("{}[{}]", path, i), texts);
  }
  for (const base::YamlEntry& entry : node.entries) {
    collect_texts(*entry.value, digests, path.empty() ? entry.key : path + '.' + entry.key, texts);
  }
}

std::vector<std::pair<std::string, std::string>> named(const OpenValues& open,
                                                       const OpenValues::Texts& texts) {
  std::vector<std::pair<std::string, std::string>> values;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (const auto& text = texts[i]) values.emplace_back(open.all()[i].name, *text);
  }
  return values;
}

/// `nexa tune study.yaml > out` leaves no room for the directory.
std::string default_journal(const std::string& study) {
  std::error_code ignored;
  return (std::filesystem::is_regular_file("out", ignored) ? "" : "out/") + study + ".jsonl";
}

}  // namespace

void Study::read_adversary(const base::Cursor& at) {
  attack_ = OpenValues::find(at);
  if (attack_.all().empty()) {
    at.error("the adversary has no value to search",
             "write {tune: [a, b]} in place of a value, or move 'attacker' into the scenario");
  }
  std::vector<const base::YamlNode*> others = instance_nodes_;
  others.insert(others.end(), baseline_nodes_.begin(), baseline_nodes_.end());
  others.push_back(scenario_);
  for (const base::YamlNode* other : others) {
    const base::YamlEntry* const second = find_entry(*other, "attacker");
    if (second == nullptr) continue;
    at.diagnostics().add(base::place_of(document_->source(), second->mark),
                         "'attacker' has no effect in a study with an 'adversary'",
                         "move its keys to 'adversary.attacker'");
  }
}

void Study::read_baselines(const base::Cursor& at) {
  for (const base::YamlEntry& entry : at.node().entries) {
    const base::Cursor below = at.entry(entry);
    if (below.node().kind != base::YamlKind::mapping) {
      below.mismatch("a mapping with scenario keys, such as {policy: fcfs+easy}");
      continue;
    }
    baselines_.push_back(entry.key);
    baseline_nodes_.push_back(&below.node());
    for (const base::YamlEntry& open : scenario_->entries) {
      if (!open_.has_below(*open.value) || find_entry(below.node(), open.key) != nullptr) continue;
      if (cluster_ && cluster_->has(open.key)) continue;
      below.error(fmt::format("{} does not set the tuned key {}", base::in_quotes(below.path()),
                              base::in_quotes(open.key)),
                  fmt::format("set '{}' for this baseline", open.key));
    }
  }
  if (at.node().entries.empty()) {
    at.error("a study needs a baseline, such as {default: {policy: fcfs+easy}}");
  }
}

void Study::take_cluster_as_baseline(const base::Cursor& root) {
  static const base::YamlNode no_changes;
  const auto lacks_value = [this](const base::YamlEntry& entry) {
    return open_.has_below(*entry.value) && !cluster_->has(entry.key);
  };
  if (!cluster_ || std::ranges::any_of(scenario_->entries, lacks_value)) {
    return root.missing_key("baselines",
                            "configurations to compare the result with, which set each tuned key");
  }
  baselines_.emplace_back("cluster");
  baseline_nodes_.push_back(&no_changes);
}

void Study::read_instances(const base::Cursor& at, std::uint64_t first_seed,
                           std::vector<StudyBlock>& blocks) {
  static const base::Table<InstanceFields> table = instance_table();
  std::vector<std::vector<StudyBlock>> by_instance;
  for (std::size_t i = 0; i < at.node().items.size(); ++i) {
    const base::Cursor item = at.item(i);
    if (item.node().kind != base::YamlKind::mapping) {
      item.mismatch("a mapping with scenario keys");
      continue;
    }
    base::YamlDocument own(document_->source());
    base::YamlNode& keys = own.new_node();
    keys = item.node();
    std::erase_if(keys.entries, [](const base::YamlEntry& e) { return !is_of_instance(e.key); });
    own.set_root(keys);
    InstanceFields fields;
    table.decode(base::Cursor(own, at.diagnostics()), fields);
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

base::YamlDocument Study::document_of(const StudySetting& setting, const StudyBlock& block) const {
  base::YamlDocument document(document_->source());
  base::YamlNode& root = document.new_node();
  root = *scenario_;
  const auto is_replaced = [&](const std::string& key) {
    return setting.baseline && find_entry(*baseline_nodes_[*setting.baseline], key) != nullptr;
  };
  OpenValues::Texts texts(open_.all().size());
  std::vector<double> point = setting.places;
  point.resize(texts.size());
  for (base::YamlEntry& entry : root.entries) {
    if (is_replaced(entry.key)) continue;
    entry.value = &open_.close(*entry.value, point, document, texts);
  }
  if (cluster_ && setting.baseline) StudyCluster::remove_rules(root, document);
  for (const base::YamlEntry& entry : instance_nodes_[block.instance]->entries) {
    if (!is_of_instance(entry.key)) replace(root, entry);
  }
  if (setting.baseline) {
    for (const base::YamlEntry& entry : baseline_nodes_[*setting.baseline]->entries)
      replace(root, entry);
  }
  if (cluster_) cluster_->fill_in(root, document);
  if (attacker_ != nullptr) {
    std::vector<double> places = setting.attack;
    places.resize(attack_.all().size());
    texts.resize(places.size());
    replace(root,
            {"attacker", attacker_->mark, &attack_.close(*attacker_, places, document, texts)});
  }
  if (block.first > 0) {
    if (const base::YamlEntry* const workload = find_entry(root, "workload")) {
      base::YamlNode& part = document.new_node();
      part = *workload->value;
      set_number(part, "skip", block.skip, document);
      set_number(part, "first", block.first, document);
      replace(root, {workload->key, workload->mark, &part});
    }
  }
  set_number(root, "seed", block.seed, document);
  base::YamlNode& name = document.new_node();
  name.kind = base::YamlKind::scalar;
  name.mark = scenario_->mark;
  name.text = options_.name;
  replace(root, {"name", scenario_->mark, &name});
  document.set_root(root);
  return document;
}

core::Result<ScenarioSpec> Study::scenario(const StudySetting& setting, const StudyBlock& block,
                                           base::Diagnostics& diagnostics) const {
  return load_scenario(document_of(setting, block), tiers_, diagnostics);
}

OpenValues::Texts Study::texts_at(std::span<const double> places) const {
  base::YamlDocument unused(document_->source());
  OpenValues::Texts texts(open_.all().size());
  static_cast<void>(open_.close(*scenario_, places, unused, texts));
  return texts;
}

std::vector<std::pair<std::string, std::string>> Study::values_at(
    std::span<const double> places) const {
  return named(open_, texts_at(places));
}

std::vector<std::pair<std::string, std::string>> Study::attack_at(
    std::span<const double> places) const {
  if (places.empty()) return {};
  base::YamlDocument unused(document_->source());
  OpenValues::Texts texts(attack_.all().size());
  static_cast<void>(attack_.close(*attacker_, places, unused, texts));
  return named(attack_, texts);
}

bool Study::tunes_attacker() const {
  return std::all_of(open_.all().begin(), open_.all().end(),
                     [](const OpenValue& value) { return value.name.starts_with("attacker"); });
}

bool Study::tunes(std::string_view key) const {
  const base::YamlEntry* const entry = find_entry(*scenario_, key);
  return entry != nullptr && open_.has_below(*entry->value);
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
                  base::Diagnostics& diagnostics) const {
  const auto spec = scenario(setting, block, diagnostics);
  if (!spec) return;
  check_policy(spec->policy, check_policy_component, diagnostics);
  if (cluster_ && spec->tiers != tiers_) {
    diagnostics.add(spec->platform.place, "the platform has other tiers than the cluster",
                    "remove 'tiers' from the platform, so that it takes the cluster's");
  }
}

/// Equal runs would be taken for so many proofs.
void Study::check_seeds(const StudyBlock& block, base::Diagnostics& diagnostics) const {
  const auto is_repeated = [&block](const StudyBlock& other) {
    return other.instance == block.instance && other.seed != block.seed;
  };
  if (std::none_of(training_.begin(), training_.end(), is_repeated) &&
      std::none_of(holdout_.begin(), holdout_.end(), is_repeated)) {
    return;
  }
  const auto spec = scenario({.baseline = 0, .places = {}}, block, diagnostics);
  if (!spec || depends_on_seed(*spec)) return;
  diagnostics.add(base::place_of(document_->source(), instance_nodes_[block.instance]->mark),
                  fmt::format("nothing is random in {}, so all seeds give the same run",
                              base::in_quotes(instances_[block.instance])),
                  "use 'parts' of the trace instead of 'seeds'");
}

/// Each instance with each baseline, and each open value with all of its choices or both ends of
/// its range: a search would come upon what is wrong there only after hours.
void Study::check_all(base::Diagnostics& diagnostics) const {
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
  check_ranges(open_, &StudySetting::places, diagnostics);
  if (diagnostics.ok()) check_ranges(attack_, &StudySetting::attack, diagnostics);
}

void Study::check_ranges(const OpenValues& open, std::vector<double> StudySetting::*places,
                         base::Diagnostics& diagnostics) const {
  const std::vector<OpenValue>& values = open.all();
  const auto place_of = [&](std::size_t value, std::size_t choice) {
    return (static_cast<double>(choice) + 0.5) / static_cast<double>(values[value].choices.size());
  };
  for (std::size_t i = 0; i < values.size(); ++i) {
    StudySetting setting{.baseline = {}, .places = std::vector<double>(open_.all().size())};
    (setting.*places).resize(values.size());
    for (auto within = values[i].within; within; within = values[within->first].within) {
      (setting.*places)[within->first] = place_of(within->first, within->second);
    }
    const std::size_t tries = std::max<std::size_t>(2, values[i].choices.size());
    for (std::size_t choice = 0; choice < tries; ++choice) {
      (setting.*places)[i] =
          values[i].choices.empty() ? static_cast<double>(choice) : place_of(i, choice);
      check(setting, training_.front(), diagnostics);
    }
    // A key that takes integers may accept both ends of a range, and little between them.
    const bool is_wide = values[i].to - values[i].from > 1;
    if (!is_wide || values[i].step != 0 || !diagnostics.ok()) continue;
    // Values have four digits, so only the low ones of a wide range are fractions.
    for (const double part : {1.0, 1 / (values[i].to - values[i].from)}) {
      (setting.*places)[i] = std::numbers::inv_pi * part;
      if (diagnostics.ok()) check(setting, training_.front(), diagnostics);
    }
  }
}

core::Result<Study> Study::load(const std::string& file, std::span<const std::string> tiers,
                                base::Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  auto document = base::load_yaml(file, diagnostics);
  if (!document) return diagnostics.first_error();
  Study study;
  study.document_ = std::make_shared<const base::YamlDocument>(std::move(*document));
  study.tiers_.assign(tiers.begin(), tiers.end());
  const base::Cursor root(*study.document_, diagnostics);
  static const base::Table<StudyFields> table = study_table();
  StudyFields fields;
  table.decode(root, fields);
  if (diagnostics.count() != errors_before) return diagnostics.first_error();
  study.options_ = static_cast<const StudyOptions&>(fields);
  if (study.options_.journal.empty()) study.options_.journal = default_journal(fields.name);
  study.scenario_ = fields.scenario;
  const auto below = [&](const char* key) { return root.entry(*find_entry(root.node(), key)); };
  study.open_ = OpenValues::find(below("scenario"));
  if (study.open_.all().empty()) {
    below("scenario")
        .error("the scenario has no value to tune", "write {tune: [a, b]} in place of a value");
  }
  if (fields.cluster) study.cluster_ = StudyCluster::load(below("cluster"));
  if (fields.cluster && !study.cluster_) return diagnostics.first_error();
  if (study.cluster_) study.tiers_ = study.cluster_->tiers();
  fields.baselines ? study.read_baselines(below("baselines"))
                   : study.take_cluster_as_baseline(root);
  study.read_instances(below("training"), first_training_seed, study.training_);
  if (fields.holdout) {
    study.read_instances(below("holdout"), first_holdout_seed, study.holdout_);
  }
  if (fields.adversary) {
    study.adversary_ = static_cast<const StudyAdversary&>(*fields.adversary);
    study.attacker_ = fields.adversary->attacker;
    study.read_adversary(below("adversary"));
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
  for (const char* const key : {"cluster", "scenario", "baselines", "training", "holdout"}) {
    const base::YamlEntry* const entry = find_entry(root.node(), key);
    if (entry != nullptr) collect_digests(*entry->value, folder, study.digests_);
  }
  if (diagnostics.count() != errors_before) return diagnostics.first_error();
  return study;
}

}  // namespace nexa::formats
