#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/bytes/digest.hpp"
#include "core/credits.hpp"
#include "core/time.hpp"

namespace nexa::core {

/// What one replica of a job may use. If it has several tasks, the amounts are per task.
struct JobResources {
  std::uint32_t cores = 1;
  std::uint32_t gpus = 0;
  std::string gpu_type;                                 ///< empty: any model
  std::uint64_t gpu_memory_kib = 0;                     ///< that each GPU must have
  std::uint64_t memory_kib = std::uint64_t{512} << 10;  ///< of all its processes together
  std::uint64_t disk_kib = std::uint64_t{256} << 10;    ///< of its working folder, in memory
  std::uint32_t processes = 256;                        ///< and threads, at a time
  std::uint32_t files = 100'000;                        ///< and folders in its working folder
  // Only for native replicas.
  std::uint32_t nodes = 0;  ///< zero: as many as the tasks need
  std::uint32_t tasks = 0;  ///< zero: one per node
  bool exclusive = false;   ///< whole nodes

  [[nodiscard]] std::uint32_t task_count() const { return std::max({tasks, nodes, 1U}); }
  friend bool operator==(const JobResources&, const JobResources&) = default;
};

/// What tells the tasks of an array apart.
struct TaskNaming {
  std::vector<std::string> variables{};  ///< those that the array sets, sorted
  std::vector<std::string> name_by{};    ///< some of them, or `index`; empty: the plain index
  std::uint32_t digits = 0;              ///< of `index`
  friend bool operator==(const TaskNaming&, const TaskNaming&) = default;
};

/// The job of each of some tasks. Both lists are ranges such as `2-4,9`, in the same order.
struct TaskList {
  std::string indexes{};
  std::string jobs{};
  TaskNaming naming{};
  friend bool operator==(const TaskList&, const TaskList&) = default;
};

/// A file or folder that the job reads, below `/input` in its sandbox.
struct JobInput {
  std::string name;              ///< where the job finds it: a relative path below `/input`
  std::string source;            ///< a submitter's path, `https://`, `s3://`, `ipfs://`, `job://`
  std::optional<Digest> sha256;  ///< the pin; sources on the network must have one
  bool executable = false;
  bool packed = false;  ///< a directory as one file, see `base/tree/packed_directory.hpp`
  TaskList gathered{};  ///< what a selector in `source` stood for at submission
  friend bool operator==(const JobInput&, const JobInput&) = default;
};

/// A file or folder that the job leaves in its working folder, and how two of them are compared.
struct JobOutput {
  std::string path;                  ///< relative to the working folder; may be a glob pattern
  std::string comparator = "exact";  ///< text form, see `validator::compare::parse_comparator`
  bool optional = false;             ///< a result without it is a result
  bool compare = true;               ///< false: delivered, but neither compared nor verified
  bool unpack = false;               ///< an archive or compressed file, compared by its content
  std::vector<std::string> ignore_lines{};  ///< regular expressions for lines that may differ
  std::string print{};                      ///< a command whose output is compared, not the file
  friend bool operator==(const JobOutput&, const JobOutput&) = default;
};

/// Where the job runs if not on the node's own `/usr`.
struct JobContainer {
  std::string image;  ///< `docker://…`, `oci:…`; with a digest, so that all replicas run the same
  friend bool operator==(const JobContainer&, const JobContainer&) = default;
};

/// What a replica runs in: a sandbox as `nobody`, or the cluster's own environment as its user.
enum class Isolation : std::uint8_t { sandbox, native };
inline constexpr std::array<std::string_view, 2> isolation_names{"sandbox", "native"};

/// Where the native replicas of a job work.
struct JobNative {
  std::string directory;  ///< absolute, on a file system that the nodes share
  /// Names the snapshot that `sbatch` has taken. Empty: replicas start in an empty directory.
  std::string snapshot;
  std::vector<std::string> writable;  ///< further directories with such a snapshot
  friend bool operator==(const JobNative&, const JobNative&) = default;
};

/// Which redundancy a job asks for. What is absent is as the cluster's configuration has it.
struct JobRedundancy {
  std::optional<std::string> policy;  ///< `fixed`, `adaptive`, `credibility`, `arbitrated`
  std::optional<std::uint32_t> target_nresults;
  std::optional<std::uint32_t> min_quorum;
  std::optional<std::uint32_t> max_error_results;
  std::optional<std::uint32_t> max_total_results;
  std::optional<std::uint32_t> max_success_results;
  std::optional<Duration> delay_bound;
  std::optional<std::vector<std::string>> distinct;  ///< of `machine owner rack site`
  std::optional<std::string> hr;                     ///< `none isa uarch image`
  friend bool operator==(const JobRedundancy&, const JobRedundancy&) = default;
};

/// What the submitter may pay, and who else does.
struct JobMoneyWishes {
  std::optional<Credits> max_price;   ///< the job is refused if its worst case costs more
  Credits bounty{};                   ///< paid to whose result becomes the canonical one
  std::string sponsor;                ///< whose purse pays first; empty: nobody's
  std::optional<Credits> max_rate{};  ///< the most that a replica may cost per core hour
  friend bool operator==(const JobMoneyWishes&, const JobMoneyWishes&) = default;
};

/// What a cluster's own Slurm is told with each replica, if it runs them. Empty: its defaults.
struct JobSlurmWishes {
  std::string account;
  std::string qos;
  std::string reservation;
  std::string licenses;  ///< as for `sbatch --licenses`
  std::string partition{};
  std::string constraint{};
  std::string exclude{};
  std::string nodelist{};  ///< for the first replica; the others avoid these nodes
  std::string request{};   ///< the rest of a submitting job's request, as `NAME=VALUE NAME=VALUE`
  friend bool operator==(const JobSlurmWishes&, const JobSlurmWishes&) = default;
};

/// Each of them, by the name that files and messages have for it.
inline constexpr std::array<std::pair<const char*, std::string JobSlurmWishes::*>, 9> slurm_wishes{
    {{"account", &JobSlurmWishes::account},
     {"qos", &JobSlurmWishes::qos},
     {"reservation", &JobSlurmWishes::reservation},
     {"licenses", &JobSlurmWishes::licenses},
     {"partition", &JobSlurmWishes::partition},
     {"constraint", &JobSlurmWishes::constraint},
     {"exclude", &JobSlurmWishes::exclude},
     {"nodelist", &JobSlurmWishes::nodelist},
     {"request", &JobSlurmWishes::request}}};

/// The value of one name in `JobSlurmWishes::request`; empty if it is absent.
inline std::string_view value_in_request(std::string_view request, std::string_view name) {
  while (!request.empty()) {
    const std::string_view word = request.substr(0, request.find(' '));
    if (word.starts_with(name) && word.substr(name.size()).starts_with('=')) {
      return word.substr(name.size() + 1);
    }
    request.remove_prefix(std::min(word.size() + 1, request.size()));
  }
  return {};
}

/// What one task of an array has in addition to the job's description.
struct JobTask {
  std::vector<std::pair<std::string, std::string>> environment;  ///< sorted by name
  std::vector<JobInput> inputs;
  friend bool operator==(const JobTask&, const JobTask&) = default;
};

/// Several jobs with one description. Each gets its index in `$NEXA_ARRAY_INDEX`.
struct JobArray {
  std::uint32_t first = 0;
  std::uint32_t last = 0;
  std::uint32_t step = 1;
  std::uint32_t max_failures = 0;  ///< so many failed tasks cancel the rest; zero: no limit
  std::vector<JobTask> tasks{};    ///< empty, or one for each index from 0
  std::string csv{};               ///< a table, which the client turns into `tasks`
  std::string files{};             ///< a pattern, likewise
  std::string follow{};            ///< a step of the workflow, whose tasks nexad repeats
  std::vector<std::string> name_by{};
  friend bool operator==(const JobArray&, const JobArray&) = default;
};

/// Another job that must have been accepted before this one starts.
struct JobDependency {
  std::uint32_t job = 0;
  std::string tasks{};  ///< a selector such as `17_all`, which nexad replaces by job IDs
  friend bool operator==(const JobDependency&, const JobDependency&) = default;
};

/// A job as a person describes it. Names are as written; which of them exist is for the cluster to
/// say. Exactly one of `command` and `script` is not empty.
struct JobDescription {
  std::string name;
  std::vector<std::string> command;
  std::string script;  ///< text of a script; without `#!` it runs in `bash -eu`
  std::optional<JobContainer> container;
  JobResources resources;
  std::string tier;        ///< the lowest that will do; empty: any
  std::string capability;  ///< what the node must have; empty: nothing
  Duration time_limit = seconds(3600);
  std::vector<JobInput> inputs;
  std::vector<JobOutput> outputs;
  bool network = false;  ///< may the job use the node's network
  JobRedundancy redundancy;
  JobMoneyWishes money;
  std::optional<Time> deadline;  ///< given up if not decided by then; since the Unix epoch
  std::optional<Duration> deadline_after;  ///< the same as a time from its submission
  std::vector<JobDependency> after;
  std::optional<JobArray> array;
  JobSlurmWishes slurm;
  std::vector<std::pair<std::string, std::string>> environment;  ///< sorted by name
  std::vector<std::pair<std::string, std::string>> tags;         ///< sorted by name
  std::vector<std::string> software{};  ///< absolute directories of the node, mounted read-only
  Isolation isolation = Isolation::sandbox;
  JobNative native{};
  bool offsite = false;    ///< its data may leave the site, so that agents may run it
  std::string provider{};  ///< the node that runs its first replica; empty: any

  [[nodiscard]] bool is_native() const { return isolation == Isolation::native; }
  friend bool operator==(const JobDescription&, const JobDescription&) = default;
};

}  // namespace nexa::core
