#include "formats/config/tier_file.hpp"

#include <optional>
#include <string_view>
#include <utility>

#include "base/yaml/table.hpp"
#include "formats/config/site_catalog.hpp"

namespace nexa::formats {
namespace {

constexpr std::size_t most_rules = 100;
constexpr std::size_t most_tier_entries = 1000;
constexpr std::int64_t largest_figure = 1'000'000'000;
constexpr std::uint64_t largest_memory_kib = std::uint64_t{1} << 40;  ///< 1 PiB

/// What the file may leave out stays empty here.
struct CatalogFields {
  std::vector<tier::Tier> tiers;
  std::optional<std::vector<tier::Capability>> capabilities;
  std::optional<tier::GpuModels> gpu_models;
  std::vector<tier::GpuOverride> gpu_overrides;
};

base::Codec<std::int64_t> figure_codec(tier::FigureUnit unit) {
  if (unit == tier::FigureUnit::kib)
    return base::as<std::int64_t>(base::memory_kib({1, largest_memory_kib}));
  return base::integer({1, largest_figure});
}

/// `{physical_cores: 32, memory: 60 GiB}`: a mapping with one key per figure.
base::Codec<std::vector<tier::Condition>> conditions_codec() {
  base::Codec<std::vector<tier::Condition>> codec;
  codec.shape.kind = base::ShapeKind::mapping;
  codec.shape.expected = "a mapping of metrics to their minimum values";
  std::vector<std::string_view> known;
  for (const tier::FigureInfo& figure : tier::all_figures()) {
    codec.shape.fields.push_back({std::string(figure.key),
                                  std::string(figure.doc),
                                  {},
                                  false,
                                  figure_codec(figure.unit).shape});
    known.push_back(figure.key);
  }
  codec.decode = [expected = codec.shape.expected, known](const base::Cursor& at,
                                                          std::vector<tier::Condition>& out) {
    if (at.node().kind != base::YamlKind::mapping) {
      at.mismatch(expected);
      return;
    }
    for (const base::YamlEntry& entry : at.node().entries) {
      const auto figure = tier::figure_from_key(entry.key);
      if (!figure) {
        at.unknown_key(entry, known);
        continue;
      }
      tier::Condition condition{*figure, 1};
      figure_codec(tier::info(*figure).unit).decode(at.entry(entry), condition.at_least);
      out.push_back(condition);
    }
  };
  return codec;
}

base::Table<tier::Rule> file_rule_table() {
  base::Table<tier::Rule> table("a mapping that describes a rule");
  table
      .required("name", &tier::Rule::name, base::text("a short phrase"),
                "name of the rule, shown by `nexa node profile`")
      .required("all_of", &tier::Rule::all_of, conditions_codec(), "conditions that must all hold");
  return table;
}

base::Codec<std::vector<tier::Rule>> rules_codec() {
  return base::list_of(file_rule_table().codec(), "a list of rules", {1, most_rules});
}

base::Table<tier::Tier> tier_table() {
  base::Table<tier::Tier> table("a mapping that describes a tier");
  table
      .required("name", &tier::Tier::name, base::name(),
                "name by which jobs and platforms refer to the tier")
      .optional("formerly", &tier::Tier::formerly,
                base::list_of(base::name(), "a list of names", {0, most_rules}),
                "names of renamed or retired tiers, which now stand for this one")
      .required("doc", &tier::Tier::doc, base::text("a sentence"),
                "description of the tier's nodes")
      .optional(
          "min_benchmark", &tier::Tier::min_benchmark, base::integer({1, largest_figure}),
          "minimum speed, in per mille of the reference core; slower nodes fall to a lower tier")
      .required("any_of", &tier::Tier::any_of, rules_codec(),
                "rules; a node qualifies for the tier if at least one holds");
  return table;
}

base::Table<tier::Capability> capability_table() {
  base::Table<tier::Capability> table("a mapping that describes a capability");
  table
      .required("name", &tier::Capability::name, base::name(),
                "name by which jobs request the capability")
      .required("doc", &tier::Capability::doc, base::text("a sentence"),
                "description of the capability")
      .required("any_of", &tier::Capability::any_of, rules_codec(),
                "rules; a node has the capability if at least one holds");
  return table;
}

base::Table<tier::GpuModels> gpu_models_table() {
  const auto patterns = [] {
    return base::list_of(base::text("words of a GPU's name"), "a list of GPU names",
                         {0, most_tier_entries});
  };
  base::Table<tier::GpuModels> table("a mapping of GPU classes to lists of names");
  table.optional("datacenter", &tier::GpuModels::datacenter, patterns(), "data centre GPUs")
      .optional("display_only", &tier::GpuModels::display_only, patterns(),
                "display-only chips, which are not counted as GPUs")
      .optional("consumer", &tier::GpuModels::consumer, patterns(), "workstation and gaming GPUs");
  return table;
}

base::Codec<tier::GpuClass> gpu_class_codec() {
  return base::choice<tier::GpuClass>({"unknown", "datacenter", "consumer", "display_only"});
}

base::Table<tier::GpuOverride> gpu_override_table() {
  base::Table<tier::GpuOverride> table("a mapping with 'model' and 'class'");
  table
      .required("model", &tier::GpuOverride::model,
                base::text("words of a GPU's name, or a PCI ID"),
                "the GPUs that this entry applies to")
      .required("class", &tier::GpuOverride::gpu_class, gpu_class_codec(), "their class");
  return table;
}

base::Table<CatalogFields> catalog_table() {
  base::Table<CatalogFields> table("a mapping that describes a tier catalogue");
  table.required("tiers", &CatalogFields::tiers, tier_list_codec(), "tiers, lowest first")
      .optional(
          "capabilities", &CatalogFields::capabilities, capability_list_codec(),
          "capabilities that jobs can request, independent of the tier; default: the built-in ones")
      .optional("gpu_models", &CatalogFields::gpu_models, gpu_models_table().codec(),
                "GPU classes, matched by words in the model name; default: the built-in lists")
      .optional(
          "gpu_overrides", &CatalogFields::gpu_overrides,
          base::list_of(gpu_override_table().codec(), "a list of GPUs", {0, most_tier_entries}),
          "classes of single GPU models, which take precedence over gpu_models");
  return table;
}

bool check_catalog(const tier::Catalog& catalog, const base::Cursor& root) {
  const std::vector<tier::CatalogProblem> problems = tier::problems(catalog);
  for (const tier::CatalogProblem& problem : problems) {
    root.diagnostics().add(base::place_at_pointer(root, problem.pointer), problem.message,
                           problem.hint);
  }
  return problems.empty();
}

}  // namespace

base::Codec<std::vector<tier::Tier>> tier_list_codec() {
  return base::list_of(tier_table().codec(), "a list of tiers", {1, core::max_tiers});
}

base::Codec<std::vector<tier::Capability>> capability_list_codec() {
  return base::list_of(capability_table().codec(), "a list of capabilities",
                       {0, most_tier_entries});
}

std::optional<tier::Catalog> catalog_of(const SiteCatalog& keys, const base::SourcePtr& source,
                                        tier::Catalog otherwise, const base::Cursor& root) {
  for (const base::YamlEntry& entry : root.node().entries) {
    // Its decoder has reported why.
    if ((entry.key == "tiers" && !keys.tiers) ||
        (entry.key == "capabilities" && !keys.capabilities))
      return std::nullopt;
  }
  auto catalog = source ? decode_tiers(source, root.diagnostics()) : std::move(otherwise);
  if (!catalog) return std::nullopt;
  if (keys.tiers) catalog->tiers = *keys.tiers;
  if (keys.capabilities) catalog->capabilities = *keys.capabilities;
  return check_catalog(*catalog, root) ? std::optional(std::move(*catalog)) : std::nullopt;
}

core::Result<tier::Catalog> decode_tiers(const base::SourcePtr& source,
                                         base::Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  const auto document = base::parse_yaml(source, diagnostics);
  if (!document) return diagnostics.first_error();
  const base::Cursor root(*document, diagnostics);
  CatalogFields fields;
  static const base::Table<CatalogFields> table = catalog_table();  // dear to build
  table.decode(root, fields);
  // The rules of a catalogue make sense for one that could be read.
  if (diagnostics.count() != errors_before) return diagnostics.first_error();

  tier::Catalog catalog = tier::default_catalog();
  catalog.tiers = std::move(fields.tiers);
  if (fields.capabilities) catalog.capabilities = std::move(*fields.capabilities);
  if (fields.gpu_models) catalog.gpu_models = std::move(*fields.gpu_models);
  catalog.gpu_models.overrides = std::move(fields.gpu_overrides);
  if (!check_catalog(catalog, root)) return diagnostics.first_error();
  return catalog;
}

core::Result<tier::Catalog> load_tiers(const std::string& file, base::Diagnostics& diagnostics) {
  const auto source = base::read_source(file, base::YamlLimits{}.bytes);
  if (!source) {
    diagnostics.add(source.error());
    return source.error();
  }
  return decode_tiers(*source, diagnostics);
}

std::vector<std::string> tier_names(const tier::Catalog& catalog) {
  std::vector<std::string> names;
  for (const tier::Tier& tier : catalog.tiers) names.push_back(tier.name);
  return names;
}

std::string tiers_json_schema() {
  return base::json_schema(catalog_table().shape(), "nexapod tier catalogue");
}

std::string tiers_reference() {
  return base::field_reference(catalog_table().shape(), "tiers");
}

}  // namespace nexa::formats
