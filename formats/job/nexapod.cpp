// The job descriptor of NexaPod 1.0 (github.com/DarkStarStrix/NexaPod): the nested form of
// Docs/PROTOCOL.md, and the flat one of Protocol/nexapod.proto. What a job here has no counterpart
// for is an error and not left out; what only tells people something becomes a tag.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text/source.hpp"
#include "base/text/values.hpp"
#include "core/plain_decimal.hpp"
#include "formats/fields/field_helpers.hpp"
#include "formats/job/decode.hpp"
#include "formats/job/rules.hpp"

namespace nexa::formats::job {
namespace {

constexpr std::int64_t latest_second = 253'402'300'799;  ///< of the year 9999
constexpr std::size_t most_tiers = 3;
const std::vector<std::string> tier_words{"CPU", "CONSUMER_GPU", "HPC"};
constexpr std::string_view tier_names_here[most_tiers] = {"cpu", "consumer_gpu", "hpc"};

struct PodExecution {
  std::string docker_image;
  std::vector<std::string> command;
  std::optional<std::uint64_t> timeout_seconds;
  std::string estimated_flops;
};

struct PodRequirements {
  std::string min_tier;
  std::optional<std::int64_t> memory_milli_gb;
  std::optional<std::int64_t> storage_milli_gb;
  bool gpu = false;
  std::optional<std::uint32_t> cores;
  std::vector<std::string> special_hardware;
};

struct PodData {
  std::string input_uri;
  std::vector<std::string> input_files;
  std::vector<std::string> expected_outputs;
};

struct PodValidation {
  std::optional<double> tolerance;
  std::optional<std::uint32_t> redundancy_factor;
};

struct PodMetadata {
  std::string priority = "normal";
  std::optional<std::uint64_t> deadline;
  std::vector<std::string> tags;
};

/// The keys of both forms: the flat one has those of three sections at the top.
struct PodDescriptor : PodExecution, PodData, PodValidation {
  PodExecution execution;
  PodData data;
  PodValidation validation;
  std::string job_id;
  std::string schema_version;
  std::string type;
  std::string submitter;
  std::string title;
  std::string description;
  std::string timestamp;
  std::string tier;
  PodRequirements requirements;
  PodMetadata metadata;
  bool addition = false;  ///< `nexa`, which is read on its own
};

/// A value that is read elsewhere.
base::Codec<bool> ignored() {
  base::Codec<bool> codec = base::boolean();
  codec.decode = [](const base::Cursor& /*at*/, bool& /*out*/) {};
  return codec;
}

base::Codec<std::string> pod_tier() {
  base::Codec<std::string> codec = word(tier_words);
  codec.decode = [decode = codec.decode](const base::Cursor& at, std::string& out) {
    std::string found;
    decode(at, found);
    const auto known = std::find(tier_words.begin(), tier_words.end(), found);
    if (known != tier_words.end()) out = tier_names_here[known - tier_words.begin()];
  };
  return codec;
}

/// Descriptors are written by programs, so their numbers may have any number of decimals.
base::Codec<double> pod_number(double low, double high) {
  base::Codec<double> codec = base::real();
  codec.shape.expected = fmt::format("a number from {} to {}", low, high);
  codec.decode = [decode = codec.decode, expected = codec.shape.expected, low, high](
                     const base::Cursor& at, double& out) {
    double value = low;
    decode(at, value);
    if (value < low || value > high) return at.mismatch(expected);
    out = value;
  };
  return codec;
}

/// Gigabytes, rounded up to thousandths. A unit that could be 10^9 or 2^30 bytes is taken for the
/// larger.
base::Codec<std::int64_t> pod_gigabytes() {
  constexpr std::int64_t most = std::int64_t{1} << 40;
  base::Codec<std::int64_t> codec = base::decimal(3, {1, most});
  codec.decode = [decode = pod_number(0.001, static_cast<double>(most) / 1000).decode](
                     const base::Cursor& at, std::int64_t& out) {
    double gigabytes = 0;
    decode(at, gigabytes);
    // The error of binary64, as in 0.30000000000000004, must not round up.
    out = static_cast<std::int64_t>(std::ceil(gigabytes * 1000 * (1 - 1e-14)));
  };
  return codec;
}

std::uint64_t kib_of(std::int64_t milli_gb) {
  return (static_cast<std::uint64_t>(milli_gb) * 1024 * 1024 + 999) / 1000;
}

template <class T>
void add_pod_execution(base::Table<T>& table) {
  table
      .optional("docker_image", inherited<T>(&PodExecution::docker_image), base::text("an image"),
                "image that the job runs in")
      .optional("command", inherited<T>(&PodExecution::command), arguments(),
                "program and arguments")
      .optional("timeout_seconds", inherited<T>(&PodExecution::timeout_seconds),
                base::as<std::uint64_t>(base::integer({1, largest_count})), "time limit in seconds")
      .optional("estimated_flops", inherited<T>(&PodExecution::estimated_flops),
                base::text("a number"), "becomes a tag");
}

template <class T>
void add_pod_data(base::Table<T>& table) {
  const auto files = [] {
    return base::list_of(base::text("a file name"), "a list of files", {0, Limits::inputs});
  };
  table
      .optional("input_uri", inherited<T>(&PodData::input_uri), base::text("a URL"),
                "directory of the input files")
      .optional("input_files", inherited<T>(&PodData::input_files), files(), "files to read")
      .optional("expected_outputs", inherited<T>(&PodData::expected_outputs), files(),
                "files that the job produces")
      .refused("output_path", "is not supported",
               "remove it, and let the job write to its working directory");
}

template <class T>
void add_pod_validation(base::Table<T>& table) {
  table
      .optional("tolerance", inherited<T>(&PodValidation::tolerance), pod_number(0, 1),
                "relative tolerance for numbers")
      .optional("redundancy_factor", inherited<T>(&PodValidation::redundancy_factor),
                number({1, 48}), "number of replicas that must agree")
      .refused("result_checker", "is not supported",
               "add the program as an input, and refer to it in nexa.outputs: comparator: "
               "script:path=NAME");
}

base::Table<PodRequirements> requirements_table() {
  using R = PodRequirements;
  base::Table<R> table("a mapping of requirements");
  table.optional("min_tier", &R::min_tier, pod_tier(), "lowest tier")
      .optional("min_memory_gb", &R::memory_milli_gb, pod_gigabytes(), "memory")
      .optional("ram_gb", &R::memory_milli_gb, pod_gigabytes(), "memory")
      .optional("min_storage_gb", &R::storage_milli_gb, pod_gigabytes(),
                "size of the working directory")
      .optional("gpu_required", &R::gpu, base::boolean(), "one GPU")
      .optional("gpu", &R::gpu, base::boolean(), "one GPU")
      .optional("cores", &R::cores, number({1, 65'536}), "cores")
      .optional("special_hardware", &R::special_hardware,
                base::list_of(base::name(), "a list of at most one name", {0, 1}),
                "becomes a capability");
  return table;
}

base::Table<PodMetadata> metadata_table() {
  base::Table<PodMetadata> table("a mapping of metadata");
  table
      .optional("priority", &PodMetadata::priority, word({"normal"}),
                "only 'normal' is supported, because policies order the queue")
      .optional("deadline", &PodMetadata::deadline,
                base::as<std::uint64_t>(base::integer({0, latest_second})), "seconds since 1970")
      .optional("tags", &PodMetadata::tags,
                base::list_of(base::text("a word"), "a list of words", {0, Limits::tags}), "tags");
  return table;
}

template <class Section>
base::Codec<Section> section(void (*add)(base::Table<Section>&), const std::string& expected) {
  base::Table<Section> table(expected);
  add(table);
  return table.codec();
}

void add_about(base::Table<PodDescriptor>& table) {
  using D = PodDescriptor;
  table
      .optional("schema_version", &D::schema_version, word({"1.0"}),
                "version of the descriptor format")
      .optional("job_id", &D::job_id, base::name(), "name of the job")
      .optional("id", &D::job_id, base::name(), "the same as job_id")
      .optional("type", &D::type, base::text(), "becomes a tag")
      .optional("submitter", &D::submitter, base::text(), "becomes a tag")
      .optional("title", &D::title, base::text(), "becomes a tag")
      .optional("description", &D::description, base::text(), "becomes a tag")
      .optional("timestamp", &D::timestamp, base::text(), "becomes a tag")
      .optional("tier", &D::tier, pod_tier(), "lowest tier")
      .optional("requirements", &D::requirements, requirements_table().codec(), "node requirements")
      .optional("metadata", &D::metadata, metadata_table().codec(), "job metadata");
  for (const char* key : {"incentives", "credit_rate"}) {
    table.refused(
        key, "is not supported",
        "nodes set their own prices; limit the cost of the job with nexa: {price: {max: 5}}");
  }
  table.refused("signature", "is not supported",
                "remove it; the submitter is authenticated separately");
}

const base::Table<PodDescriptor>& descriptor_table() {
  static const base::Table<PodDescriptor> table = [] {
    using D = PodDescriptor;
    base::Table<D> made("a mapping that describes a NexaPod job");
    add_about(made);
    add_pod_execution(made);
    add_pod_data(made);
    add_pod_validation(made);
    made.optional("execution", &D::execution,
                  section<PodExecution>(add_pod_execution, "a mapping of execution settings"),
                  "execution settings")
        .optional("data", &D::data, section<PodData>(add_pod_data, "a mapping of files"),
                  "input and output files")
        .optional("validation", &D::validation,
                  section<PodValidation>(add_pod_validation, "a mapping of validation settings"),
                  "validation settings")
        .optional("nexa", &D::addition, ignored(), "additional keys of a nexapod job file");
    return made;
  }();
  return table;
}

/// One section, wherever its keys stand.
template <class Section>
struct Found {
  Section values;
  std::string pointer;  ///< of the mapping that has the keys
};

/// Keys of a section that stand both in it and at the top would contradict each other.
template <class Section>
Found<Section> found_section(const base::Cursor& root, const PodDescriptor& descriptor,
                             const char* key, const Section& nested,
                             std::initializer_list<const char*> keys) {
  if (!has_key(root.node(), key)) return {static_cast<const Section&>(descriptor), ""};
  for (const char* flat : keys) {
    const base::YamlEntry* entry = find_entry(root.node(), flat);
    if (entry == nullptr) continue;
    root.diagnostics().add(root.entry(*entry).key_place(),
                           fmt::format("'{}' belongs under '{}'", flat, key),
                           "move it into that section, which the descriptor already has");
  }
  return {nested, std::string("/") + key};
}

void take_execution(const Found<PodExecution>& found, Imported& job) {
  const PodExecution& execution = found.values;
  job.fields.command = execution.command;
  if (!execution.docker_image.empty()) {
    const bool has_scheme =
        !scheme_of(execution.docker_image).empty() || execution.docker_image.starts_with("oci:");
    job.fields.container = {(has_scheme ? "" : "docker://") + execution.docker_image};
  }
  if (execution.timeout_seconds) {
    job.fields.time_limit = core::seconds(static_cast<std::int64_t>(*execution.timeout_seconds));
  }
  job.pointers.add("/command", found.pointer + "/command");
  job.pointers.add("/script", found.pointer + "/command");
  job.pointers.add("/container/image", found.pointer + "/docker_image");
  job.pointers.add("/time_limit", found.pointer + "/timeout_seconds");
  if (!execution.estimated_flops.empty()) {
    put_tag(job.fields, "estimated_flops", execution.estimated_flops);
  }
}

void take_requirements(const PodDescriptor& descriptor, Imported& job) {
  const PodRequirements& needs = descriptor.requirements;
  Fields& fields = job.fields;
  fields.tier = needs.min_tier.empty() ? descriptor.tier : needs.min_tier;
  if (needs.memory_milli_gb) fields.resources.memory_kib = kib_of(*needs.memory_milli_gb);
  if (needs.storage_milli_gb) fields.resources.disk_kib = kib_of(*needs.storage_milli_gb);
  fields.resources.gpus = needs.gpu ? 1 : 0;
  fields.resources.cores = needs.cores.value_or(fields.resources.cores);
  if (!needs.special_hardware.empty()) fields.capability = needs.special_hardware.front();
  job.pointers.add("/resources", "/requirements");
  job.pointers.add("/tier", needs.min_tier.empty() ? "/tier" : "/requirements/min_tier");
  job.pointers.add("/capability", "/requirements/special_hardware/0");
}

void take_data(const Found<PodData>& found, const PodValidation& validation, Imported& job) {
  const PodData& data = found.values;
  std::string folder = data.input_uri;
  if (!folder.empty() && !folder.ends_with('/')) folder += '/';
  for (const std::string& file : data.input_files) {
    job.fields.inputs.push_back({file, folder + file, std::nullopt, false});
  }
  std::string comparator = "exact";
  if (validation.tolerance && *validation.tolerance > 0) {
    const std::string rtol = fmt::format("{}", *validation.tolerance);
    comparator = "absrel:rtol=" + (*validation.tolerance < 1e-9 ? rtol : core::plain_decimal(rtol));
  }
  for (const std::string& file : data.expected_outputs) {
    job.fields.outputs.push_back({file, comparator, false});
  }
  job.pointers.add("/inputs", found.pointer + "/input_files");
  job.pointers.add("/outputs", found.pointer + "/expected_outputs");
}

void take_validation(const Found<PodValidation>& found, Imported& job) {
  job.pointers.add("/redundancy", found.pointer + "/redundancy_factor");
  if (!found.values.redundancy_factor) return;
  core::JobRedundancy& redundancy = job.fields.redundancy;
  const std::uint32_t copies = *found.values.redundancy_factor;
  redundancy.target_nresults = copies;
  redundancy.min_quorum = copies;
  // One copy alone is believed only under a policy that audits.
  if (copies == 1) redundancy.policy = "adaptive";
}

void take_about(const PodDescriptor& descriptor, Imported& job) {
  Fields& fields = job.fields;
  fields.name = descriptor.job_id;
  for (const std::string& tag : descriptor.metadata.tags) put_tag(fields, tag, "");
  job.pointers.add("/tags", "/metadata/tags");
  const std::pair<const char*, const std::string&> texts[] = {
      {"type", descriptor.type},
      {"submitter", descriptor.submitter},
      {"title", descriptor.title},
      {"description", descriptor.description},
      {"timestamp", descriptor.timestamp}};
  for (const auto& [key, value] : texts) {
    if (value.empty()) continue;
    put_tag(fields, key, value);
    job.pointers.add(std::string("/tags/") + key, std::string("/") + key);
  }
  if (descriptor.metadata.deadline) {
    fields.deadline_text.at =
        core::at_seconds(static_cast<std::int64_t>(*descriptor.metadata.deadline));
  }
}

/// Files from the network need a digest each, which the descriptor has no place for.
void check_pins(const base::Cursor& root, const Found<PodData>& data, Imported& job) {
  if (scheme_of(data.values.input_uri).empty() || data.values.input_files.empty()) return;
  const std::string pointer = data.pointer + "/input_uri";
  root.diagnostics().add(base::place_at_pointer(root, pointer), "each network input needs a sha256",
                         "list them with their digests: nexa: {inputs: [{from: …, sha256: …}]}");
  job.pointers.add("/inputs", pointer);
}

/// Lists of an addition replace those of the descriptor, and must not forget any of them.
template <class Item>
void check_covered(const base::Cursor& root, const std::string& pointer,
                   const std::vector<std::string>& files, const std::vector<Item>& items,
                   std::string Item::*member, std::string_view list) {
  for (std::size_t i = 0; i < files.size(); ++i) {
    const bool covered = std::any_of(items.begin(), items.end(),
                                     [&](const Item& item) { return item.*member == files[i]; });
    if (covered) continue;
    root.diagnostics().add(
        base::place_at_pointer(root, pointer + "/" + std::to_string(i)),
        fmt::format("{} is missing from 'nexa.{}'", base::in_quotes(files[i]), list),
        "that list replaces this one");
  }
}

void take_addition(const base::Cursor& root, const Found<PodData>& data, bool needs_outputs,
                   Imported& job) {
  const base::YamlEntry* addition = find_entry(root.node(), "nexa");
  const base::YamlNode empty;
  const base::YamlNode& node = addition == nullptr ? empty : *addition->value;
  if (!has_key(node, "inputs")) check_pins(root, data, job);
  if (addition != nullptr) decode_addition(root.entry(*addition), job);
  if (has_key(node, "inputs")) {
    check_covered(root, data.pointer + "/input_files", data.values.input_files, job.fields.inputs,
                  &core::JobInput::name, "inputs");
  }
  if (has_key(node, "outputs")) {
    check_covered(root, data.pointer + "/expected_outputs", data.values.expected_outputs,
                  job.fields.outputs, &core::JobOutput::path, "outputs");
  } else if (needs_outputs && data.values.expected_outputs.empty()) {
    root.diagnostics().add(root.place(), "the descriptor lists no outputs",
                           "list the files: data: {expected_outputs: [FILE]}");
  }
}

}  // namespace

bool is_nexapod_descriptor(const base::YamlNode& root) {
  if (root.kind != base::YamlKind::mapping) return false;
  for (const char* key : {"docker_image", "job_id", "schema_version", "input_files", "execution"}) {
    if (has_key(root, key)) return true;
  }
  return false;
}

Imported decode_nexapod_descriptor(const base::Cursor& root, bool knows_images) {
  PodDescriptor descriptor;
  descriptor_table().decode(root, descriptor);
  Imported job;
  if (has_key(root.node(), "id") == has_key(root.node(), "job_id"))
    root.error("the descriptor needs either 'job_id' or 'id'", "it becomes the name of the job");
  job.pointers.add("/name", has_key(root.node(), "id") ? "/id" : "/job_id");
  const auto execution =
      found_section(root, descriptor, "execution", descriptor.execution,
                    {"docker_image", "command", "timeout_seconds", "estimated_flops"});
  const auto data = found_section(root, descriptor, "data", descriptor.data,
                                  {"input_uri", "input_files", "expected_outputs"});
  const auto validation = found_section(root, descriptor, "validation", descriptor.validation,
                                        {"tolerance", "redundancy_factor"});
  take_execution(execution, job);
  take_requirements(descriptor, job);
  take_data(data, validation.values, job);
  take_validation(validation, job);
  take_about(descriptor, job);
  const bool runs_image = knows_images && job.fields.container && job.fields.command.empty();
  take_addition(root, data, !runs_image, job);
  return job;
}

}  // namespace nexa::formats::job
