#include "io/job/fields.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "io/config/field_helpers.hpp"
#include "io/config/platform_file.hpp"
#include "io/job/output_rules.hpp"
#include "io/job/rules.hpp"
#include "validator/redundancy.hpp"

namespace nexa::io::job {
namespace {

constexpr std::uint64_t least_kib = 1024;  ///< a file system in memory of size 0 has no limit
constexpr std::int64_t most_processes = 1'000'000;
constexpr std::int64_t most_job_files = 100'000'000;
constexpr std::int64_t most_replicas = validator::most_replicas_compared;

template <std::size_t N>
std::vector<std::string> words_of(const std::array<std::string_view, N>& words, std::size_t count) {
  return {words.begin(), words.begin() + static_cast<std::ptrdiff_t>(count)};
}

/// A value that is a text where only its first key matters, and a mapping otherwise.
template <class T>
Codec<T> short_or_long(const Table<T>& table, std::string T::*member, Codec<std::string> short_form,
                       const std::string& expected) {
  Codec<T> codec;
  codec.shape.kind = ShapeKind::one_of;
  codec.shape.expected = expected;
  codec.shape.parts = {short_form.shape, table.shape()};
  codec.decode = [table, member, decode = short_form.decode, wanted = codec.shape.expected](
                     const Cursor& at, T& out) {
    if (at.node().kind == YamlKind::mapping) {
      table.decode(at, out);
    } else if (at.node().kind == YamlKind::scalar && !at.node().text.empty()) {
      decode(at, out.*member);
    } else {
      at.mismatch(wanted);
    }
  };
  return codec;
}

Table<core::JobContainer> container_table() {
  Table<core::JobContainer> table("a mapping with 'image'");
  table.required("image", &core::JobContainer::image,
                 text("docker://NAME@sha256:… or oci:FOLDER@sha256:…"),
                 "image that the job runs in, with its digest");
  return table;
}

Table<core::JobResources> resources_table() {
  using R = core::JobResources;
  const std::uint64_t most_kib = PlatformLimits::memory_kib_per_node;
  Table<R> table("a mapping of what a replica may use");
  table
      .optional("cores", &R::cores, number({1, PlatformLimits::cores_per_node}),
                "cores of one node")
      .optional("memory", &R::memory_kib, memory_kib({least_kib, most_kib}),
                "of all processes of a replica together; more ends it")
      .optional("disk", &R::disk_kib, memory_kib({least_kib, most_kib}),
                "size of the working folder, which lies in memory")
      .optional("gpus", &R::gpus, number({0, PlatformLimits::gpus_per_node}), "GPUs of one node")
      .optional("gpu_type", &R::gpu_type, name(), "model of those GPUs; any if left out")
      .optional("processes", &R::processes, number({1, most_processes}),
                "processes and threads at a time")
      .optional("files", &R::files, number({1, most_job_files}),
                "files and folders in the working folder");
  return table;
}

Codec<core::JobInput> input_codec() {
  using I = core::JobInput;
  Table<I> table("a mapping that describes an input");
  table
      .required("from", &I::source, text("a path or an address"),
                "a path, relative to the job file, or https://, s3://, ipfs://, job://ID/OUTPUT")
      .optional("name", &I::name, any_text("a relative path"),
                "path below /input in the sandbox; the last part of 'from' if left out")
      .optional("sha256", &I::sha256, sha256(), "what the file must be; required from the network")
      .optional("executable", &I::executable, boolean(), "the job may start it as a program");
  Codec<I> codec =
      short_or_long(table, &I::source, text("a path"), "a path, or a mapping with 'from'");
  codec.decode = [decode = codec.decode](const Cursor& at, I& out) {
    decode(at, out);
    const auto& entries = at.node().entries;
    const bool named = std::any_of(entries.begin(), entries.end(),
                                   [](const YamlEntry& entry) { return entry.key == "name"; });
    if (!named) out.name = last_part(out.source);
  };
  return codec;
}

Codec<core::JobOutput> output_codec() {
  using O = core::JobOutput;
  Table<O> table("a mapping that describes an output");
  table
      .required("path", &O::path, text("a relative path"),
                "file, directory or glob pattern, relative to the job's working directory")
      .optional("comparator", &O::comparator, text("a comparator such as absrel:rtol=1e-6"),
                "how two of them are compared; `nexa result comparators` lists them")
      .optional("optional", &O::optional, boolean(), "a result without it is a result")
      .optional("compare", &O::compare, boolean(),
                "false: the output is delivered, but not compared and not verified")
      .optional("unpack", &O::unpack, boolean(),
                "compare the content of a tar, zip or compressed file, without its metadata")
      .optional("ignore_lines", &O::ignore_lines,
                list_of(text("a regular expression"), "a list of regular expressions",
                        {0, Limits::line_patterns}),
                "lines that match one of these are not compared and not verified");
  return short_or_long(table, &O::path, text("a relative path"),
                       "a path, or a mapping with 'path'");
}

Table<core::JobRedundancy> redundancy_table() {
  using R = core::JobRedundancy;
  const auto replicas = [] { return number({1, most_replicas}); };
  const auto failures = [] { return number({1, 1000}); };
  Table<R> table("a mapping that describes how results are validated");
  table
      .optional("policy", &R::policy, word(words_of(validator::redundancy_policy_names, 4)),
                "how many copies the job gets, and which of them count")
      .optional("target_nresults", &R::target_nresults, replicas(),
                "replicas that are sent at first")
      .optional("min_quorum", &R::min_quorum, replicas(), "agreeing replicas that make a result")
      .optional("max_error_results", &R::max_error_results, failures(),
                "more failed replicas than this end the job")
      .optional("max_total_results", &R::max_total_results, replicas(),
                "replicas of the job at the most")
      .optional("max_success_results", &R::max_success_results, failures(),
                "results of the job at the most, before it is arbitrated or given up")
      .optional("delay_bound", &R::delay_bound, time_span(),
                "a replica is late so long after its start; 0s: never")
      .optional("distinct", &R::distinct,
                list_of(word(words_of(domain_words, domain_words.size())),
                        "a list of fault domains", {0, domain_words.size()}),
                "what no two replicas may share: machine, owner, rack, site")
      .optional("hr", &R::hr, word(words_of(host_class_words, host_class_words.size())),
                "which nodes may be compared bit by bit");
  return table;
}

Table<core::JobMoneyWishes> price_table() {
  using M = core::JobMoneyWishes;
  Table<M> table("a mapping of what the job may cost");
  table.optional("max", &M::max_price, money(), "credits; refused if its worst case costs more")
      .optional("bounty", &M::bounty, money(), "credits for whose result becomes the canonical one")
      .optional("sponsor", &M::sponsor, name(), "whose purse pays first; nobody's if left out");
  return table;
}

Table<core::JobSlurmWishes> slurm_table() {
  using S = core::JobSlurmWishes;
  const auto words = [] { return text("a text as sbatch takes it"); };
  Table<S> table("a mapping of what Slurm is told with each replica");
  table.optional("account", &S::account, words(), "whose share and limits its replicas use")
      .optional("qos", &S::qos, words(), "quality of service of its replicas")
      .optional("reservation", &S::reservation, words(), "where its replicas run")
      .optional("licenses", &S::licenses, words(), "which each replica takes while it runs");
  return table;
}

/// A key that a file must have and an addition need not.
template <class V>
void add_key(Table<Fields>& table, bool required, std::string key, V Fields::*member,
             Codec<V> codec, std::string doc) {
  if (required) {
    table.required(std::move(key), member, std::move(codec), std::move(doc));
  } else {
    table.optional(std::move(key), member, std::move(codec), std::move(doc));
  }
}

void add_work(Table<Fields>& table, bool required) {
  table.optional("version", &Fields::version, number({1, 1}), "of this form of job files");
  add_key(table, required, "name", inherited<Fields>(&Fields::name), name(),
          "what people call the job");
  table
      .optional("command", inherited<Fields>(&Fields::command), arguments(),
                "program and arguments; either this or 'script'")
      .optional("script", inherited<Fields>(&Fields::script), text("text of a script"),
                "lines of a script; without #! for bash -eu")
      .optional("container", inherited<Fields>(&Fields::container), container_table().codec(),
                "where the job runs; on the node's own /usr if left out")
      .optional("software", inherited<Fields>(&Fields::software),
                list_of(text("an absolute path"), "a list of directories", {0, Limits::software}),
                "directories of the node to mount read-only, such as a conda environment")
      .optional("resources", inherited<Fields>(&Fields::resources), resources_table().codec(),
                "what one replica may use, all of it on one node")
      .optional("tier", inherited<Fields>(&Fields::tier), name(),
                "lowest tier of nodes that will do; any if left out")
      .optional("capability", inherited<Fields>(&Fields::capability), name(),
                "what the node must have besides")
      .optional("time_limit", inherited<Fields>(&Fields::time_limit),
                duration({core::seconds(1), longest_span}), "a replica is ended after this time")
      .optional("inputs", inherited<Fields>(&Fields::inputs),
                list_of(input_codec(), "a list of inputs", {0, Limits::inputs}),
                "files and folders that the job reads below /input");
  add_key(table, required, "outputs", inherited<Fields>(&Fields::outputs),
          list_of(output_codec(), "a list of outputs", {0, Limits::outputs}),
          "what the job leaves and what is compared; [] if only its exit status is");
  table.optional("network", inherited<Fields>(&Fields::network), boolean(),
                 "the job may use the node's network");
}

void add_terms(Table<Fields>& table) {
  table
      .optional("redundancy", inherited<Fields>(&Fields::redundancy), redundancy_table().codec(),
                "how results are validated; what is left out is as the cluster has it")
      .optional("price", inherited<Fields>(&Fields::money), price_table().codec(),
                "what the job may cost, and who pays")
      .optional("deadline", &Fields::deadline_text, deadline(),
                "given up if not decided by then; a length of time counts from its submission")
      .optional("after", inherited<Fields>(&Fields::after),
                list_of(dependency(), "a list of jobs", {0, Limits::dependencies}),
                "jobs that must have been accepted before")
      .optional("array", inherited<Fields>(&Fields::array), array_range(),
                "several jobs that differ in $NEXA_ARRAY_INDEX")
      .optional("slurm", inherited<Fields>(&Fields::slurm), slurm_table().codec(),
                "for the cluster's own Slurm; without meaning where there is none")
      .optional("environment", inherited<Fields>(&Fields::environment),
                text_map("a mapping of names to values", Limits::variables),
                "environment variables of the job")
      .optional("tags", inherited<Fields>(&Fields::tags),
                text_map("a mapping of names to values", Limits::tags),
                "for people; nothing depends on them");
}

/// Keys that other systems have, and where they belong here.
void add_refused(Table<Fields>& table) {
  const std::string no_key = "is no key of a job";
  for (const char* key : {"cores", "cpus", "memory", "mem", "disk", "gpus", "processes"}) {
    table.refused(key, "belongs into 'resources'", "resources: {cores: 2, memory: 1 GiB}");
  }
  table.refused("image", "belongs into 'container'", "container: {image: docker://…@sha256:…}");
  for (const char* key : {"max_price", "bounty", "sponsor"}) {
    table.refused(key, "belongs into 'price'", "price: {max: 5, bounty: 1, sponsor: NAME}");
  }
  for (const char* key : {"time", "timeout", "walltime", "duration"}) {
    table.refused(key, no_key, "did you mean 'time_limit'?");
  }
  for (const char* key : {"env", "variables"}) {
    table.refused(key, no_key, "did you mean 'environment'?");
  }
  for (const char* key : {"depends_on", "dependencies", "needs", "dependency"}) {
    table.refused(key, no_key, "did you mean 'after'?");
  }
  for (const char* key : {"nodes", "nodelist", "ntasks", "tasks_per_node"}) {
    table.refused(key, no_key, "a replica runs on one node: resources: {cores: N}");
  }
  for (const char* key : {"replicas", "copies", "quorum", "min_quorum", "target_nresults"}) {
    table.refused(key, no_key, "redundancy: {target_nresults: 2, min_quorum: 2}");
  }
  for (const char* key : {"account", "qos", "reservation", "licenses"}) {
    table.refused(key, "belongs into 'slurm'", "slurm: {account: physics, qos: normal}");
  }
  for (const char* key : {"partition", "queue", "priority"}) {
    table.refused(key, no_key, "nothing here is called so; leave it out");
  }
  table.refused("comparator", "belongs to an output",
                "outputs: [{path: result.txt, comparator: ulp}]");
}

Table<Fields> table_of_job(bool required) {
  Table<Fields> table("a mapping that describes a job");
  add_work(table, required);
  add_terms(table);
  add_refused(table);
  return table;
}

}  // namespace

core::JobDescription Fields::description() const {
  core::JobDescription job = static_cast<const core::JobDescription&>(*this);
  job.deadline = deadline_text.at;
  job.deadline_after = deadline_text.after;
  return job;
}

const Table<Fields>& file_table() {
  static const Table<Fields> table = table_of_job(true);  // dear to build
  return table;
}

const Table<Fields>& addition_table() {
  static const Table<Fields> table = table_of_job(false);
  return table;
}

}  // namespace nexa::io::job
