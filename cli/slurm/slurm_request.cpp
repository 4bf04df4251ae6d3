#include "cli/slurm/slurm_request.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>
#include <utility>

#include "base/text/values.hpp"
#include "base/tree/output_tree.hpp"
#include "core/model/job_request.hpp"
#include "formats/job/sbatch_outputs.hpp"
#include "isolation/native/view.hpp"

namespace nexa::cli {
namespace {

using Json = nlohmann::ordered_json;

using formats::job::wish_prefix;

/// The script finds its inputs where it works, as it would in the folder of the user. They are
/// links, for they may be large.
constexpr std::string_view enter_folder =
    "if [ -d \"$NEXA_INPUT/files\" ]; then\n"
    "  cp -rs --no-preserve=mode \"$NEXA_INPUT/files/.\" . || exit\n"
    "fi\n"
    "export SLURM_SUBMIT_DIR=\"$PWD\"\n";
/// Scripts start their programs by srun, which finds no Slurm in a sandbox. This one runs a single
/// task. Anything else fails the whole job, or replicas would agree on a script that has left out
/// its work.
constexpr std::string_view provide_srun = R"(bin=$(mktemp -d) || exit
cat > "$bin/srun" <<'END' && chmod +x "$bin/srun" || exit
#!/bin/sh
refuse() { echo "nexapod: srun in a replica runs one task, $1" >&2; : > "$0.refused"; exit 2; }
tasks=${SLURM_NTASKS:-1}
while :; do
  case $1 in
    -n|--ntasks) tasks=$2; shift ;;
    -n*) tasks=${1#-n} ;;
    --ntasks=*) tasks=${1#*=} ;;
    -c|--cpus-per-task) shift ;;
    -c*|--cpus-per-task=*|--cpu-bind=*|-N1|--nodes=1|-u|--unbuffered) ;;
    --) shift; break ;;
    -*) refuse "without the option $1" ;;
    *) break ;;
  esac
  shift
done
[ "$tasks" = 1 ] || refuse "and not $tasks"
exec "$@"
END
trap '[ ! -e "$bin/srun.refused" ] || exit 2' EXIT
PATH=$bin:$PATH
)";
/// What a script printed that has failed is only found in its log.
constexpr std::string_view keep_printed =
    " > stdout.txt || { status=$?; cat stdout.txt; exit $status; }";

std::uint64_t number_of_text(const std::string& text) {
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

std::string job_name(const SlurmJob& job) {
  constexpr std::size_t longest = 64;
  std::string name = job.variable("SLURM_JOB_NAME").substr(0, longest);
  for (char& c : name) {
    const bool is_good = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                         (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-';
    if (!is_good) c = '_';
  }
  return name.empty() ? "sbatch" : name;
}

Json inputs_of_job(const SlurmJob& job) {
  Json inputs = Json::array();
  if (!job.script.empty()) {
    inputs.push_back({{"from", job.script}, {"name", "script"}, {"executable", true}});
  }
  for (const std::string& path : job.wishes("INPUT")) {
    const std::string name = name_of_input(path);
    // A native replica reads them where they are, but nexad needs the file of a comparator.
    if (job.is_native && job.wish("COMPARATOR").find(name) == std::string::npos) continue;
    inputs.push_back({{"from", path}, {"name", name}});
  }
  return inputs;
}

Json outputs_of_job(const SlurmJob& job) {
  Json outputs = Json::array();
  for (const core::JobOutput& rule : formats::job::sbatch_outputs(job.variables, job.is_native)) {
    Json& output = outputs.emplace_back(Json{{"path", rule.path}});
    if (rule.comparator != "exact") output["comparator"] = rule.comparator;
    if (!rule.ignore_lines.empty()) output["ignore_lines"] = rule.ignore_lines;
    if (!rule.compare) output["compare"] = false;
    if (rule.unpack) output["unpack"] = true;
    if (!rule.print.empty()) output["print"] = rule.print;
    if (rule.optional) output["optional"] = true;
  }
  return outputs;
}

/// What is left for the program of the time or memory of its job. By default a job has the most
/// that Slurm allows, and a replica that asks for more never starts. So the overhead is a part of
/// it, as far as that leaves four times as much.
template <class Amount>
Amount without_overhead(Amount whole, Amount overhead) {
  const Amount uncut = 4 * overhead;
  return whole <= uncut ? whole : std::max(whole - overhead, uncut);
}

/// Slurm gets the job's own request, so these amounts only set the price and the eligible nodes.
Json resources_of_native_job(const SlurmJob& job) {
  const std::string request = job.wish("REQUEST");
  const auto requested = [&](const char* name) {
    return number_of_text(std::string(core::value_in_request(request, name)));
  };
  const std::uint64_t nodes =
      std::max<std::uint64_t>(number_of_text(job.variable("SLURM_JOB_NUM_NODES")), 1);
  const std::uint64_t tasks = std::max(requested("tasks"), nodes);
  Json resources{{"cores", std::max<std::uint64_t>(requested("cpus") / tasks, 1)},
                 {"memory", "1 MiB"},
                 {"files", base::TreeLimits{}.entries},
                 {"tasks", tasks}};
  // Without --nodes, Slurm may spread the tasks of each replica differently.
  const bool has_any_nodes =
      !job.wish("SBATCH_COMPLETE").empty() && job.wish("SBATCH_NODES").empty();
  if (!has_any_nodes || requested("tasks") <= 1) resources["nodes"] = nodes;
  // An exclusive job gets all GPUs of whichever node it is on.
  if (request.find("gpu") != std::string::npos &&
      core::value_in_request(request, "shared") != "0") {
    resources["gpus"] = number_of_text(job.variable("SLURM_GPUS_ON_NODE")) * nodes / tasks;
  }
  return resources;
}

Json resources_of_job(const SlurmJob& job) {
  if (job.is_native && !job.step) return resources_of_native_job(job);
  const std::uint64_t cores =
      std::max<std::uint64_t>(number_of_text(job.variable("SLURM_CPUS_ON_NODE")), 1);
  std::uint64_t memory_mib = number_of_text(job.variable("SLURM_MEM_PER_NODE"));
  if (memory_mib == 0) memory_mib = cores * number_of_text(job.variable("SLURM_MEM_PER_CPU"));
  if (!job.is_native)
    memory_mib = without_overhead(memory_mib, core::JobResources{}.disk_kib >> 10U);
  Json resources{{"cores", cores}};
  if (memory_mib != 0) resources["memory"] = std::to_string(memory_mib) + " MiB";
  const std::uint64_t gpus = number_of_text(job.variable("SLURM_GPUS_ON_NODE"));
  // Slurm does not count a share of a card there.
  const bool shares_gpu = !job.variable("SLURM_SHARDS_ON_NODE").empty() ||
                          !job.variable("CUDA_MPS_ACTIVE_THREAD_PERCENTAGE").empty();
  if (gpus != 0 || shares_gpu) resources["gpus"] = std::max<std::uint64_t>(gpus, 1);
  return resources;
}

/// How long the program may run; nothing where Slurm does not limit the job.
std::optional<core::Duration> time_limit_of_job(const SlurmJob& job) {
  // sched/backfill writes YEAR_MINUTES into a job without a limit when it starts that.
  constexpr std::chrono::days unlimited{365};
  const auto limit = base::parse_duration(job.time_limit);
  if (!limit || *limit == unlimited) return std::nullopt;
  return job.is_native ? *limit : without_overhead(*limit, core::hand_over_time);
}

/// Who asks for N replicas gets N, whatever the cluster does else; most of them have to agree.
Json redundancy_of_job(const SlurmJob& job) {
  Json redundancy = Json::object();
  const std::uint64_t replicas = number_of_text(job.wish("REDUNDANCY"));
  std::uint64_t quorum = number_of_text(job.wish("QUORUM"));
  if (replicas != 0) {
    redundancy["policy"] = "fixed";
    redundancy["target_nresults"] = replicas;
    if (quorum == 0) quorum = std::max<std::uint64_t>(replicas / 2 + 1, 2);
  }
  if (quorum != 0) redundancy["min_quorum"] = quorum;
  return redundancy;
}

/// Replicas count for the account of the job that asks for them, and so on.
Json slurm_of_job(const SlurmJob& job) {
  Json wishes = Json::object();
  constexpr std::array<std::pair<const char*, const char*>, 5> known{
      {{"account", "SLURM_JOB_ACCOUNT"},
       {"qos", "SLURM_JOB_QOS"},
       {"reservation", "SLURM_JOB_RESERVATION"},
       {"partition", "SLURM_JOB_PARTITION"},
       {"request", "SLURM_SPANK_NEXA_REQUEST"}}};
  for (const auto& [name, variable] : known) {
    if (std::string value = job.variable(variable); !value.empty()) wishes[name] = std::move(value);
  }
  if (!job.licenses.empty()) wishes["licenses"] = job.licenses;
  if (!job.constraint.empty()) wishes["constraint"] = job.constraint;
  if (!job.exclude.empty()) wishes["exclude"] = job.exclude;
  if (job.is_native && !job.step && !job.nodelist.empty()) wishes["nodelist"] = job.nodelist;
  return wishes;
}

/// What scripts ask Slurm about their job, as far as it is the same for all replicas.
Json environment_of_job(const SlurmJob& job) {
  Json environment = Json::object();
  for (const auto& [name, value] : job.variables) {
    if (name.starts_with("SLURM_ARRAY_") || name == "SLURM_CPUS_PER_TASK" ||
        name == "SLURM_NTASKS") {
      environment[name] = value;
    }
  }
  return environment;
}

Json command_of_job(const SlurmJob& job) {
  Json command = Json::array();
  if (!job.is_native) {
    std::string shell(enter_folder);
    if (!job.step) shell += provide_srun;
    shell += job.script.empty() ? R"("$@")" : R"("$NEXA_INPUT/script" "$@")";
    if (job.wish("OUTPUT").empty()) shell += keep_printed;
    command = {"/bin/sh", "-c", shell, "script"};
  } else if (!job.script.empty()) {
    command.push_back(std::string(isolation::native::input_path) + "/script");
  }
  for (const std::string& argument : job.arguments) command.push_back(argument);
  return command;
}

core::Error cannot_honour(std::string message, std::string hint) {
  return core::make_error(core::ErrorCode::unsupported, std::move(message), std::move(hint));
}

}  // namespace

/// Below the folder of the user a file keeps its place; others come by their last name.
std::string name_of_input(const std::string& path) {
  namespace fs = std::filesystem;
  fs::path place = fs::path(path).lexically_normal();
  if (!place.has_filename()) place = place.parent_path();
  if (place.is_absolute() || *place.begin() == "..") place = place.filename();
  return place == "." ? "files" : "files/" + place.string();
}

std::string SlurmJob::variable(const std::string& name) const {
  const auto found = variables.find(name);
  return found == variables.end() ? std::string() : found->second;
}

std::string SlurmJob::wish(const std::string& name) const {
  return formats::job::sbatch_wish(variables, name);
}

std::vector<std::string> SlurmJob::wishes(const std::string& name) const {
  return formats::job::sbatch_wishes(variables, name);
}

bool SlurmJob::shares_log() const {
  return !core::value_in_request(wish("REQUEST"), "shared_log").empty();
}

std::string SlurmJob::name() const {
  const std::string task = variable("SLURM_ARRAY_TASK_ID");
  return task.empty() ? variable("SLURM_JOB_ID") : variable("SLURM_ARRAY_JOB_ID") + '_' + task;
}

void SlurmJob::take_from_squeue(std::string_view line) {
  for (std::string* const field :
       {&time_limit, &asked_memory, &licenses, &exclude, &nodelist, &constraint}) {
    const bool is_last = field == &constraint;
    const std::size_t end = is_last ? line.size() : std::min(line.find('|'), line.size());
    *field = line.substr(0, end);
    if (*field == "(null)") field->clear();
    line.remove_prefix(std::min(end + 1, line.size()));
  }
}

void SlurmJob::make_smallest() {
  // sbatch may be called in another job, whose variables say nothing of this one.
  std::erase_if(variables, [](const auto& one) { return !one.first.starts_with(wish_prefix); });
  variables["SLURM_MEM_PER_NODE"] = "16";
  variables["SLURM_JOB_NUM_NODES"] = std::to_string(number_of_text(wish("SBATCH_NODES")));
  variables["SLURM_JOB_PARTITION"] = wish("SBATCH_PARTITION");
  variables["SLURM_SPANK_NEXA_REQUEST"] = "cpus=1";
  constraint = wish("SBATCH_CONSTRAINT");
  // With a slash it names a file.
  for (const auto& [list, name] :
       {std::pair(&exclude, "SBATCH_EXCLUDE"), {&nodelist, "SBATCH_NODELIST"}}) {
    if (wish(name).find('/') == std::string::npos) *list = wish(name);
  }
  directories = {.directory = "/directory", .snapshot = "snapshot", .writable = {}};
  script = "script";
  time_limit = "1:00";
}

bool SlurmJob::halve_unasked_memory() {
  if ((is_native && !step) || asked_memory != "0" || !variable("SLURM_MEM_PER_GPU").empty())
    return false;
  const std::uint64_t half_mib = number_of_text(variable("SLURM_MEM_PER_NODE")) / 2;
  if (half_mib < core::JobResources{}.memory_kib >> 10U) return false;
  variables["SLURM_MEM_PER_NODE"] = std::to_string(half_mib);
  return true;
}

core::Result<void> check_options(const SlurmJob& job) {
  if (job.step && number_of_text(job.variable("SLURM_STEP_NUM_TASKS")) > 1) {
    return cannot_honour("the step has several tasks, but only a step of one task can be verified",
                         "put the srun command into a script, and submit that with sbatch");
  }
  if (!job.variable("SLURM_HET_SIZE").empty() || !job.wish("SBATCH_HETJOB").empty()) {
    return cannot_honour("replicas do not support heterogeneous jobs",
                         "submit one job for all tasks");
  }
  if (!job.variable("SLURM_CONTAINER").empty() || !job.wish("SBATCH_CONTAINER").empty()) {
    return cannot_honour("replicas do not support '--container' bundles",
                         "start the container with Apptainer in the script");
  }
  if (!job.wish("SBATCH_BB").empty() || !job.wish("SBATCH_BBF").empty()) {
    return cannot_honour("replicas do not support burst buffers", "omit '--bb' and '--bbf'");
  }
  if (!job.wish("IGNORE_LINES_IN").empty() && job.wish("IGNORE_LINES").empty()) {
    return cannot_honour("'--nexa-ignore-lines-in' has no pattern to apply",
                         "add '--nexa-ignore-lines=REGEX'");
  }
  if (!job.wish("ALLOW_NETWORK").empty()) {
    return cannot_honour("'--nexa-allow-network' applies only to checks", "add '--nexa-check'");
  }
  if (job.is_native) return {};
  if (!job.step && number_of_text(job.variable("SLURM_JOB_NUM_NODES")) > 1) {
    return cannot_honour("the job spans several nodes, but a sandboxed replica runs on only one",
                         "add '--nexa-isolation=native'");
  }
  if (job.wish("WRITABLE").empty()) return {};
  return cannot_honour("a sandboxed replica cannot write to the cluster's file systems",
                       "omit '--nexa-writable', or add '--nexa-isolation=native'");
}

core::Result<std::string> job_file_of(const SlurmJob& job) {
  if (auto possible = check_options(job); !possible) return possible.error();
  if (job.is_native && !job.step && job.wish("REQUEST").empty()) {
    return core::make_error(core::ErrorCode::unreachable,
                            "slurmctld has not sent the job's request");
  }
  Json file{{"name", job_name(job)},
            {"command", command_of_job(job)},
            {"inputs", inputs_of_job(job)},
            {"outputs", outputs_of_job(job)},
            {"resources", resources_of_job(job)}};
  if (job.is_native) {
    file["isolation"] = "native";
    file["native"] = {{"directory", job.directories.directory},
                      {"snapshot", job.directories.snapshot},
                      {"writable", job.directories.writable}};
  }
  if (const Json redundancy = redundancy_of_job(job); !redundancy.empty()) {
    file["redundancy"] = redundancy;
  }
  if (const Json wishes = slurm_of_job(job); !wishes.empty()) file["slurm"] = wishes;
  if (const Json environment = environment_of_job(job); !environment.empty()) {
    file["environment"] = environment;
  }
  if (const auto limit = time_limit_of_job(job)) file["time_limit"] = base::to_text(*limit);
  if (const auto tier = job.wish("TIER"); !tier.empty()) file["tier"] = tier;
  if (const auto price = job.wish("PRICE_CAP"); !price.empty()) file["price"] = {{"max", price}};
  std::string text = file.dump(1, ' ', false, Json::error_handler_t::replace);
  if (text == file.dump(1, ' ', false, Json::error_handler_t::ignore)) return text;
  return core::make_error(core::ErrorCode::unsupported,
                          "an argument, an option or the directory of the job is not valid UTF-8");
}

}  // namespace nexa::cli
