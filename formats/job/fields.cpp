#include "formats/job/fields.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/text/characters.hpp"
#include "base/text/rfc3339.hpp"
#include "base/text/values.hpp"
#include "formats/fields/field_helpers.hpp"
#include "formats/fields/gpus_field.hpp"
#include "formats/fields/platform_limits.hpp"
#include "formats/job/key_codecs.hpp"
#include "formats/job/output_rules.hpp"
#include "formats/job/rules.hpp"
#include "validator/redundancy.hpp"

namespace nexa::formats::job {
namespace {

using Job = core::JobDescription;
using JobKeys = KeyTable<Job, Fields>;
using Json = nlohmann::ordered_json;

constexpr std::uint64_t least_kib = 1024;  ///< a file system in memory of size 0 has no limit
constexpr std::int64_t most_processes = 1'000'000;
constexpr std::int64_t most_tasks = 1'000'000;
constexpr std::int64_t most_job_files = 100'000'000;
constexpr std::int64_t most_replicas = validator::most_replicas_compared;

template <std::size_t N>
std::vector<std::string> words_of(const std::array<std::string_view, N>& words, std::size_t count) {
  return {words.begin(), words.begin() + static_cast<std::ptrdiff_t>(count)};
}

KeyTable<core::JobContainer> container_table() {
  KeyTable<core::JobContainer> table("a mapping with 'image'");
  table.add("image", &core::JobContainer::image,
            base::text("docker://NAME:TAG, docker://NAME@sha256:… or oci:DIRECTORY@sha256:…"),
            "image that the job runs in; a tag is pinned to its digest at submission",
            key::required);
  return table;
}

KeyTable<core::JobResources> resources_table() {
  using R = core::JobResources;
  const std::uint64_t most_kib = PlatformLimits::memory_kib_per_node;
  KeyTable<R> table("a mapping of resource limits");
  table
      .add("cores", &R::cores, number({1, PlatformLimits::cores_per_node}),
           "number of cores, all on one node; per task if there are several", key::always)
      .add("memory", &R::memory_kib, base::memory_kib({least_kib, most_kib}),
           "memory limit for all processes of a replica, or of each task if there are "
           "several; a replica that exceeds it is killed",
           key::always | key::scheduling)
      .add("disk", &R::disk_kib, base::memory_kib({least_kib, most_kib}),
           "size of the working directory, which is held in memory", key::always | key::scheduling)
      .add("gpus", &R::gpus, number({0, PlatformLimits::gpus_per_node}),
           "number of GPUs, all on one node; per task if there are several", key::always)
      .add("gpu_type", &R::gpu_type, base::name(), "GPU model; default: any")
      .add("gpu_memory", &R::gpu_memory_kib, base::memory_kib({0, most_gpu_memory_kib}),
           "memory that each GPU must have at least", key::scheduling)
      .add("processes", &R::processes, number({1, most_processes}),
           "maximum number of concurrent processes and threads", key::always | key::scheduling)
      .add("files", &R::files, number({1, most_job_files}),
           "maximum number of files and directories in the working directory",
           key::always | key::scheduling)
      .add("nodes", &R::nodes, number({0, most_tasks}),
           "number of nodes of a native replica; 0: as many as its tasks need")
      .add("tasks", &R::tasks, number({0, most_tasks}),
           "number of tasks that a native replica may start with srun or mpirun; 0: one per "
           "node")
      .add("exclusive", &R::exclusive, base::boolean(),
           "whether a native replica takes whole nodes", key::scheduling);
  return table;
}

KeyTable<core::JobNative> native_table() {
  using N = core::JobNative;
  KeyTable<N> table("a mapping that describes where native replicas work");
  table
      .add("directory", &N::directory, base::text("an absolute path"),
           "shared directory in which replicas get their working directories; default: the "
           "directory in which the job is submitted")
      .add("snapshot", &N::snapshot, base::name(),
           "set by sbatch: snapshot that replicas start from")
      .add("writable", &N::writable,
           base::list_of(base::text("an absolute path"), "a list of directories",
                         {0, Limits::software}),
           "set by sbatch: further directories with a snapshot");
  return table;
}

KeyTable<core::JobRedundancy> redundancy_table() {
  using R = core::JobRedundancy;
  const auto replicas = [] { return number({1, most_replicas}); };
  const auto failures = [] { return number({1, 1000}); };
  KeyTable<R> table("a mapping that describes how results are validated");
  table
      .add_optional(
          "policy", &R::policy, word(words_of(validator::redundancy_policy_names, 4)),
          "redundancy policy, which sets how many replicas the job gets and which of them count")
      .add_optional("target_nresults", &R::target_nresults, replicas(),
                    "initial number of replicas")
      .add_optional("min_quorum", &R::min_quorum, replicas(),
                    "number of agreeing replicas that a result needs; 2 or more guarantees a "
                    "comparison under every policy")
      .add_optional("max_error_results", &R::max_error_results, failures(),
                    "maximum number of failed replicas; a job with more fails")
      .add_optional("max_total_results", &R::max_total_results, replicas(),
                    "maximum number of replicas")
      .add_optional("max_success_results", &R::max_success_results, failures(),
                    "maximum number of results before the job is arbitrated or fails")
      .add_optional("delay_bound", &R::delay_bound, time_span(),
                    "time after its start at which a replica is late; 0s: never")
      .add_optional("distinct", &R::distinct,
                    base::list_of(word(words_of(domain_words, domain_words.size())),
                                  "a list of fault domains", {0, domain_words.size()}),
                    "fault domains that no two replicas may share: machine, owner, rack, site")
      .add_optional(
          "hr", &R::hr, word(words_of(host_class_words, host_class_words.size())),
          "homogeneous redundancy: what nodes must share for their results to be compared "
          "bit by bit");
  return table;
}

KeyTable<core::JobMoneyWishes> price_table() {
  using M = core::JobMoneyWishes;
  KeyTable<M> table("a mapping of price settings");
  table
      .add_optional("max", &M::max_price, money(),
                    "maximum cost in credits; the job is rejected if its worst-case cost is higher")
      .add_optional("max_per_core_hour", &M::max_rate, money(),
                    "maximum price in credits per core hour; the first replica runs on a node that "
                    "asks no more, and no audit costs more")
      .add("bounty", &M::bounty, money(), "extra reward in credits for the canonical result",
           key::always)
      .add("sponsor", &M::sponsor, base::name(), "sponsor that is charged first; default: none");
  return table;
}

KeyTable<core::JobSlurmWishes> slurm_table() {
  using S = core::JobSlurmWishes;
  const auto words = [] { return base::text("text in sbatch's syntax"); };
  KeyTable<S> table("a mapping of Slurm options");
  table
      .add("account", &S::account, words(), "Slurm account whose share and limits the replicas use")
      .add("qos", &S::qos, words(), "Slurm quality of service (QOS) of the replicas")
      .add("reservation", &S::reservation, words(), "Slurm reservation in which the replicas run")
      .add("licenses", &S::licenses, words(),
           "Slurm licenses that each replica holds while it runs")
      .add("partition", &S::partition, words(), "Slurm partition of the replicas")
      .add("constraint", &S::constraint, words(), "node features that the replicas require")
      .add("exclude", &S::exclude, words(), "nodes on which no replica may run")
      .add("nodelist", &S::nodelist, words(), "nodes on which the first replica must run")
      .add("request", &S::request, words(), "set by sbatch: the rest of the job's request");
  return table;
}

void add_work(JobKeys& table, bool required) {
  const unsigned needed = required ? key::required : key::always;
  table.add_derived("version", &Fields::version, number({1, 1}), "version of the job file format",
                    0, [](const Job&) { return 1; });
  table.add("name", &Job::name, base::name(), "name of the job", needed);
  table
      .add("command", &Job::command, arguments(),
           "program and its arguments; specify either this or 'script'; default: the command "
           "of the docker:// image")
      .add("script", &Job::script, base::text("text of a script"),
           "script to run; without a #! line it runs under bash -eu -o pipefail")
      .add_optional("container", &Job::container, container_table().codec(),
                    "container that the job runs in; default: none, the job uses the node's /usr")
      .add("software", &Job::software,
           base::list_of(base::text("an absolute path"), "a list of directories",
                         {0, Limits::software}),
           "directories of the node to mount read-only, such as a conda environment")
      .add("isolation", &Job::isolation, isolation_codec(),
           "sandbox, or native: as the user, with the file systems of a Slurm cluster")
      .add("native", &Job::native, native_table().codec(), "where native replicas work")
      .add("resources", &Job::resources, resources_table().codec(),
           "resource limits of one replica", key::always)
      .add("tier", &Job::tier, base::name(), "lowest acceptable node tier; default: any",
           key::scheduling)
      .add("capability", &Job::capability, base::name(), "capability that the node must have")
      .add("time_limit", &Job::time_limit, base::duration({core::seconds(1), longest_span}),
           "time after which a replica is killed", key::always | key::scheduling)
      .add("inputs", &Job::inputs, inputs_codec(),
           "files and directories that the job reads under /input", key::always);
  table.add("outputs", &Job::outputs, outputs_codec(),
            "files that the job produces and that are compared; [] compares only the exit status",
            needed);
  table.add("network", &Job::network, base::boolean(), "whether the job may use the node's network",
            key::always);
  table
      .add("offsite", &Job::offsite, base::boolean(),
           "whether the job and its data may leave the site, to run on contributors' agents",
           key::scheduling)
      .add("provider", &Job::provider, base::name(),
           "node that runs the first replica; the scheduler places the others", key::scheduling);
}

Json deadline_json(const Job& job) {
  if (job.deadline_after) return base::to_text(*job.deadline_after);
  return job.deadline ? Json(base::utc_text(*job.deadline)) : Json();
}

KeyCodec<core::JobDependency> dependency_codec() {
  return {dependency(), [](const core::JobDependency& one) {
            return one.tasks.empty() ? Json(one.job) : Json(one.tasks);
          }};
}

KeyCodec<core::JobDependency> step_or_dependency() {
  KeyCodec<core::JobDependency> codec = dependency_codec();
  codec.shape.parts.push_back(base::name().shape);
  codec.decode = [decode = codec.decode](const base::Cursor& at, core::JobDependency& out) {
    const std::string& text = at.node().text;
    if (text.empty() || base::is_digit(text.front())) return decode(at, out);
    out.tasks = text;
  };
  return codec;
}

void add_terms(JobKeys& table, const KeyCodec<core::JobDependency>& earlier) {
  table
      .add("redundancy", &Job::redundancy, redundancy_table().codec(),
           "validation rules; omitted keys take the cluster's values", key::always)
      .add("price", &Job::money, price_table().codec(), "cost limit, bounty and sponsor",
           key::always | key::scheduling)
      .add_derived(
          "deadline", &Fields::deadline_text, deadline(),
          "time at which the job fails if it has no verdict; a duration counts from submission",
          key::scheduling, deadline_json)
      .add("after", &Job::after, key_list(earlier, "a list of jobs", {0, Limits::dependencies}),
           "jobs that must be accepted before this one starts", key::always)
      .add_optional("array", &Job::array, array_codec(),
                    "tasks of a job array; each gets its index in $NEXA_ARRAY_INDEX")
      .add("slurm", &Job::slurm, slurm_table().codec(),
           "options passed to Slurm for each replica; ignored on clusters without Slurm",
           key::scheduling)
      .add("environment", &Job::environment,
           text_map("a mapping of names to values", Limits::variables),
           "environment variables of the job", key::always)
      .add("tags", &Job::tags, text_map("a mapping of names to values", Limits::tags),
           "free-form labels, which have no effect on the job", key::always | key::scheduling);
}

/// Keys that other systems have, and where they belong here.
void add_refused(base::Table<Fields>& table) {
  const std::string no_key = "is not a job key";
  for (const char* key : {"cores", "cpus", "memory", "mem", "disk", "gpus", "processes"}) {
    table.refused(key, "belongs under 'resources'", "resources: {cores: 2, memory: 1 GiB}");
  }
  table.refused("image", "belongs under 'container'", "container: {image: docker://…@sha256:…}");
  for (const char* key : {"max_price", "bounty", "sponsor"}) {
    table.refused(key, "belongs under 'price'", "price: {max: 5, bounty: 1, sponsor: NAME}");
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
  for (const char* key : {"nodes", "ntasks", "tasks_per_node"}) {
    table.refused(key, no_key, "use 'isolation: native' and resources: {nodes: 2, tasks: 8}");
  }
  for (const char* key : {"replicas", "copies", "quorum", "min_quorum", "target_nresults"}) {
    table.refused(key, no_key, "redundancy: {target_nresults: 2, min_quorum: 2}");
  }
  for (const char* key : {"account", "qos", "reservation", "licenses", "partition", "nodelist"}) {
    table.refused(key, "belongs under 'slurm'", "slurm: {account: physics, qos: normal}");
  }
  for (const char* key : {"queue", "priority"}) {
    table.refused(key, no_key, "job files have no equivalent; remove it");
  }
  table.refused("comparator", "belongs to an output",
                "outputs: [{path: result.txt, comparator: ulp}]");
}

JobKeys table_of_job(bool required,
                     const KeyCodec<core::JobDependency>& earlier = dependency_codec()) {
  JobKeys table("a mapping that describes a job");
  add_work(table, required);
  add_terms(table, earlier);
  add_refused(table.yaml);
  return table;
}

const JobKeys& file_keys() {
  static const JobKeys keys = table_of_job(true);  // slow to build
  return keys;
}

}  // namespace

core::JobDescription Fields::description() const {
  core::JobDescription job = static_cast<const core::JobDescription&>(*this);
  job.deadline = deadline_text.at;
  job.deadline_after = deadline_text.after;
  return job;
}

const base::Table<Fields>& file_table() {
  return file_keys().yaml;
}

Json canonical_json(const Job& job) {
  return file_keys().json(job);
}

bool is_scheduling_key(std::string_view name) {
  return std::ranges::count(file_keys().scheduling_keys, name) != 0;
}

const base::Table<Fields>& addition_table() {
  static const base::Table<Fields> table = table_of_job(false).yaml;
  return table;
}

const base::Table<Fields>& step_table() {
  static const base::Table<Fields> table = table_of_job(false, step_or_dependency()).yaml;
  return table;
}

}  // namespace nexa::formats::job
