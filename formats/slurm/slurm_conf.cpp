#include "formats/slurm/slurm_conf.hpp"

#include <algorithm>
#include <deque>
#include <numeric>
#include <set>
#include <utility>

#include "base/text/name_list.hpp"
#include "base/text/words.hpp"
#include "formats/fields/platform_limits.hpp"
#include "formats/records/table_reader.hpp"
#include "formats/slurm/conf_values.hpp"

namespace nexa::formats {
namespace {

using core::Result;

constexpr std::string_view unmodelled_partition_keys =
    "MinNodes MaxCPUsPerSocket MaxMemPerCPU MaxMemPerNode DefCpuPerGPU DefMemPerGPU "
    "ExclusiveUser ExclusiveTopo GraceTime OverTimeLimit SelectTypeParameters Alternate "
    "SuspendTime";

/// Reads OverSubscribe, in lower case. False for an unknown value.
bool read_sharing(std::string_view text, ConfPartition& partition) {
  constexpr std::uint32_t slurm_default = 4;
  const std::string_view kind = base::take_until(text, ':');
  if (kind != "force" && kind != "yes") return kind == "exclusive";
  const auto count = text.empty() ? slurm_default : base::whole_number_in(text);
  partition.jobs_per_core = std::clamp(count.value_or(1), 1U, 1024U);
  partition.forces_sharing = kind == "force";
  return count.has_value();
}

/// Finds the pairs that the reader never looks at.
class UnreadPairs {
 public:
  void watch(ConfLine& line) {
    if (line.empty()) return;
    const std::string kind = base::lower_case(line.front().key);
    if (kind == "nodeset" || kind == "downnodes" || kind == "frontendname") return;
    for (ConfPair& pair : line) {
      // New nodes cannot do without these.
      constexpr std::string_view needed =
          " nodename partitionname nodeaddr nodehostname bcastaddr port tmpdisk reason grestypes ";
      if (needed.find(' ' + base::lower_case(pair.key) + ' ') != needed.npos) continue;
      const std::string scope =
          kind == "partitionname" ? "partition " + line.front().value + ": " : "";
      pair.was_read = &pairs_.emplace_back(Watched{pair, scope}).was_read;
    }
  }

  /// A misspelt key in a what-if must not pass for a change without effect.
  Result<void> list_in(SlurmConf& conf) const {
    for (const auto& [pair, scope, was_read] : pairs_) {
      if (was_read) continue;
      if (pair.where.file == settings_file) {
        return core::make_error(
            core::ErrorCode::invalid_argument,
            fmt::format("the setting {} has no effect on a simulation", base::in_quotes(pair.key)),
            base::same_letters(scope, "partition default: ")
                ? "DEFAULT applies only to later lines; name the partition"
                : "check its spelling, or leave it out",
            pair.where);
      }
      conf.without_effect.push_back(scope + pair.key + '=' + pair.value);
    }
    return {};
  }

 private:
  struct Watched {
    ConfPair pair;
    std::string scope;
    bool was_read = false;
  };
  std::deque<Watched> pairs_;
};

ConfLine joined(ConfLine first, const ConfLine& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

class ConfReader {
 public:
  void take(const ConfLine& line) {
    if (line.empty()) return;
    const std::string kind = base::lower_case(line.front().key);
    const bool is_default = base::same_letters(line.front().value, "default");
    if (kind == "nodename") {
      is_default ? void(node_defaults_ = joined(node_defaults_, line)) : add_nodes(line);
    } else if (kind == "partitionname") {
      is_default ? void(partition_defaults_ = joined(partition_defaults_, line))
                 : add_partition(line);
    } else if (kind == "nodeset") {
      node_sets_[line.front().value] = line;
    } else if (kind == "downnodes") {
      down_.push_back(line.front());
    } else if (kind != "frontendname") {
      cluster_.insert(cluster_.end(), line.begin(), line.end());
    }
  }

  Result<SlurmConf> finish(const std::string& file) {
    const ConfValues cluster(cluster_, error_);
    read_cluster_settings(cluster, cluster_, conf);
    for (const ConfLine& line : node_lines_)
      conf.hardware.push_back(hardware_of(ConfValues(line, error_)));
    for (ConfNode& node : conf.nodes) {
      const std::string state = ConfValues(node_lines_[node.hardware], error_).word("State");
      node.is_in_service = state.empty() || state == "unknown" || state == "idle" ||
                           state == "up" || state == "cloud";
    }
    for (const ConfPair& pair : down_) {
      for (const std::uint32_t node : nodes_in(pair, pair.value))
        conf.nodes[node].is_in_service = false;
    }
    for (const ConfLine& line : partition_lines_)
      conf.partitions.push_back(partition_of(line, cluster));
    if (error_) return *error_;
    if (std::none_of(conf.nodes.begin(), conf.nodes.end(),
                     [](const ConfNode& node) { return node.is_in_service; })) {
      return core::make_error(
          core::ErrorCode::corrupt, "'" + file + "' defines no node that is in service",
          "it needs the NodeName lines, or the files that it includes", {file, 0, 0});
    }
    if (conf.partitions.empty()) {
      conf.partitions.push_back(
          partition_of({{"PartitionName", "all", {}}, {"Nodes", "ALL", {}}}, cluster));
    }
    return std::move(conf);
  }

  SlurmConf conf;

 private:
  std::vector<std::string> names_in(const ConfPair& pair, std::string_view list) {
    auto names = base::expand_names(list, PlatformLimits::nodes);
    if (!names) ConfValues(cluster_, error_).fail(pair, names.error().message, names.error().hint);
    return names.value_or({});
  }

  void add_nodes(const ConfLine& line) {
    std::map<std::size_t, std::uint32_t> line_after;  // by the earlier line of a node
    const std::size_t before = conf.nodes.size();
    std::vector<std::string> existing;
    for (std::string& name : names_in(line.front(), line.front().value)) {
      if (conf.nodes.size() == PlatformLimits::nodes) {
        return ConfValues(cluster_, error_)
            .fail(line.front(), fmt::format("there are more than {} nodes", PlatformLimits::nodes));
      }
      const auto [known, is_new] = node_numbers_.try_emplace(name, conf.nodes.size());
      if (is_new) {
        conf.nodes.push_back({std::move(name)});
      } else {
        existing.push_back(std::move(name));
      }
      std::uint32_t& own_line = conf.nodes[known->second].hardware;
      const auto [merged, is_first] =
          line_after.try_emplace(is_new ? SIZE_MAX : own_line, node_lines_.size());
      if (is_first)
        node_lines_.push_back(joined(is_new ? node_defaults_ : node_lines_[own_line], line));
      own_line = merged->second;
    }
    if (!existing.empty() && conf.nodes.size() > before) {
      const std::vector<std::string_view> names(existing.begin(), existing.end());
      conf.cautions.push_back(fmt::format(
          "NodeName={} adds only {}, and redefines {}", line.front().value,
          base::counted(conf.nodes.size() - before, "node"), base::compress_names(names)));
    }
  }

  void add_partition(const ConfLine& line) {
    const auto [known, is_new] =
        partition_numbers_.try_emplace(line.front().value, partition_lines_.size());
    if (is_new) partition_lines_.push_back(partition_defaults_);
    partition_lines_[known->second] = joined(partition_lines_[known->second], line);
  }

  ConfHardware hardware_of(const ConfValues& values) {
    const auto count = [&](std::string_view key) {
      return std::clamp<std::uint64_t>(values.number(key).value_or(1), 1, 65'535);
    };
    const std::uint64_t sockets = values.find("SocketsPerBoard") != nullptr
                                      ? count("Boards") * count("SocketsPerBoard")
                                      : count("Sockets");
    const std::uint64_t threads = count("ThreadsPerCore");
    const std::uint64_t cores = sockets * count("CoresPerSocket");
    std::uint64_t cpus =
        values.number(values.find("CPUs") != nullptr ? "CPUs" : "Procs").value_or(0);
    ConfHardware hardware;
    // With as many CPUs as cores, Slurm does not schedule threads.
    hardware.cpus_per_core = cpus == cores ? 1 : static_cast<std::uint32_t>(threads);
    if (cpus == 0) cpus = cores * threads;
    cpus -= std::min<std::uint64_t>(
        cpus - 1,
        std::uint64_t{values.number("CoreSpecCount").value_or(0)} * hardware.cpus_per_core);
    const ConfPair* const gres = values.find("Gres");
    hardware.gpus = gpus_in_gres(gres == nullptr ? "" : gres->value);
    std::uint64_t gpus = 0;
    for (const GpuCount& some : hardware.gpus) gpus += some.count;
    if (cpus > PlatformLimits::cores_per_node || gpus > PlatformLimits::gpus_per_node) {
      values.fail(*values.find("NodeName"),
                  fmt::format("a node may have at most {} CPUs and {} GPUs",
                              PlatformLimits::cores_per_node, PlatformLimits::gpus_per_node));
    }
    hardware.cpus = static_cast<std::uint32_t>(cpus);
    const std::uint64_t mib = std::min<std::uint64_t>(values.number("RealMemory").value_or(0),
                                                      PlatformLimits::memory_kib_per_node >> 10U);
    if (mib > 1) {
      hardware.memory_kib =
          (mib - std::min<std::uint64_t>(mib - 1, values.number("MemSpecLimit").value_or(0)))
          << 10U;
    }
    hardware.features = values.words(values.find("Features") != nullptr ? "Features" : "Feature");
    hardware.weight = values.number("Weight").value_or(1);
    if (hardware.gpus.size() > 1)
      conf.note_not_modelled("GPUs of several types in one node are pooled");
    for (const std::string& item : values.words("Gres")) {
      if (!item.starts_with("gpu") && !item.empty() && !base::is_digit(item[0]))
        conf.note_not_modelled("Gres=" + item.substr(0, item.find(':')));
    }
    values.list_not_modelled("CpuSpecList", "", conf);
    values.list_other_words(
        "State", "unknown idle up cloud down future drain drained draining fail failing", "", conf);
    if (values.word("State") == "cloud") conf.note_not_modelled("the boot time of State=CLOUD");
    return hardware;
  }

  // NOLINTNEXTLINE(misc-no-recursion): a node set holds no node sets.
  std::set<std::uint32_t> nodes_in(const ConfPair& pair, std::string_view list,
                                   bool may_have_sets = true) {
    std::set<std::uint32_t> nodes;
    if (base::without_blanks(list).empty()) return nodes;
    for (const std::string& name : names_in(pair, list)) {
      const auto set = may_have_sets ? node_sets_.find(name) : node_sets_.end();
      const ConfValues of_set(set == node_sets_.end() ? cluster_ : set->second, error_);
      const bool is_all = base::same_letters(name, "all");
      if (const auto known = node_numbers_.find(name); known != node_numbers_.end()) {
        nodes.insert(known->second);
      } else if (is_all || set != node_sets_.end()) {
        const std::string feature = of_set.word("Feature");
        for (std::uint32_t node = 0; node < conf.nodes.size(); ++node) {
          const std::vector<std::string>& features =
              conf.hardware[conf.nodes[node].hardware].features;
          if (is_all || std::count(features.begin(), features.end(), feature) != 0)
            nodes.insert(node);
        }
        if (const ConfPair* const named = is_all ? nullptr : of_set.find("Nodes"))
          nodes.merge(nodes_in(*named, named->value, false));
      } else {
        of_set.fail(pair, fmt::format("{} names {}, which no NodeName or NodeSet line defines",
                                      pair.key, base::in_quotes(name)));
      }
    }
    return nodes;
  }

  ConfPartition partition_of(const ConfLine& line, const ConfValues& cluster) {
    const ConfValues values(line, error_);
    ConfPartition partition;
    partition.name = values.find("PartitionName")->value;
    std::set<std::uint32_t> nodes;
    for (const ConfPair& pair : line) {
      if (!base::same_letters(pair.key, "Nodes")) continue;
      pair.note_read();
      const bool adds = pair.value.starts_with('+');
      if (!adds) nodes.clear();
      nodes.merge(nodes_in(pair, std::string_view(pair.value).substr(adds ? 1 : 0)));
    }
    std::copy_if(nodes.begin(), nodes.end(), std::back_inserter(partition.nodes),
                 [this](std::uint32_t node) { return conf.nodes[node].is_in_service; });
    if (line.back().where.file == settings_file && values.find("Nodes") == nullptr) {
      values.fail(line.back(),
                  fmt::format("slurm.conf has no partition {}", base::in_quotes(partition.name)),
                  "check its spelling; a new partition needs Nodes=");
    }
    partition.max_time = values.duration("MaxTime").value_or(unlimited_time);
    // Not through `values`, since a change of it has no effect and must be refused.
    partition.has_default_time = std::ranges::any_of(line, [](const ConfPair& pair) {
      return base::same_letters(pair.key, "DefaultTime") && !base::same_letters(pair.value, "none");
    });
    partition.max_nodes = values.number("MaxNodes").value_or(UINT32_MAX);
    const std::uint32_t priority = values.number("Priority").value_or(1);
    partition.tier = values.number("PriorityTier").value_or(priority);
    partition.job_factor = values.number("PriorityJobFactor").value_or(priority);
    partition.qos = values.word("QOS");
    partition.is_default = values.is_yes("Default");
    const std::string sharing =
        values.word(values.find("Shared") != nullptr ? "Shared" : "OverSubscribe");
    partition.is_exclusive =
        sharing == "exclusive" || cluster.word("SelectType") == "select/linear";
    partition.least_loaded =
        values.is_yes("LLN") ||
        cluster.word("SelectTypeParameters").find("cr_lln") != std::string::npos;
    partition.preempt_mode = conf.preempt_mode_of(values.word("PreemptMode"));
    partition.max_cpus_per_node = values.number("MaxCPUsPerNode").value_or(UINT32_MAX);
    partition.qos_access = {values.words("AllowQos"), values.words("DenyQos")};
    partition.account_access = {values.words("AllowAccounts"), values.words("DenyAccounts")};
    partition.memory = values.memory_default(cluster.memory_default({}));
    partition.billing = values.weights("TRESBillingWeights", conf).value_or(partition.billing);
    const std::string prefix = "partition " + partition.name + ": ";
    values.list_not_modelled(unmodelled_partition_keys, prefix, conf);
    if (!read_sharing(sharing, partition))
      values.list_not_modelled("OverSubscribe Shared", prefix, conf);
    if (partition.jobs_per_core > 1 &&
        cluster.word("PreemptMode").find("gang") != std::string::npos)
      conf.note_not_modelled(prefix + "the time slices of PreemptMode=GANG");
    values.list_other_words("PreemptMode", "off requeue cancel suspend gang", prefix, conf);
    values.list_other_words("LLN", "yes no true false 0 1", prefix, conf);
    if (const std::string groups = values.word("AllowGroups"); !groups.empty() && groups != "all") {
      conf.note_not_modelled("AllowGroups");
      conf.without_effect.push_back(prefix + "AllowGroups=" + groups);
    }
    if (values.word("State") != "up") values.list_not_modelled("State", prefix, conf);
    return partition;
  }

  std::optional<core::Error> error_;
  ConfLine cluster_;
  ConfLine node_defaults_;
  ConfLine partition_defaults_;
  std::vector<ConfLine> node_lines_;  ///< with their defaults, by `ConfNode::hardware`
  std::vector<ConfLine> partition_lines_;
  std::map<std::string, std::uint32_t> node_numbers_;
  std::map<std::string, std::size_t> partition_numbers_;
  std::map<std::string, ConfLine> node_sets_;
  ConfLine down_;
};

bool is_node_table(std::string_view head) {
  for (std::size_t title = title_lines(head); title > 0; --title) base::take_until(head, '\n');
  while (head.starts_with('#') || head.starts_with("sep=")) base::take_until(head, '\n');
  const std::string header = base::lower_case(base::take_until(head, '\n'));
  return header.contains("cpu_milli") && header.contains("memory_mib");
}

/// Nodes of equal hardware become neighbours.
Result<std::vector<ConfLine>> lines_of_node_table(base::TextSource text) {
  auto table = TableReader::open(std::move(text));
  if (!table) return table.error();
  const auto field = [&](std::string_view name) {
    return std::string((*table)[table->column({name})]);
  };
  std::multimap<std::string, ConfLine> sorted;
  for (auto more = table->next(); !more || *more; more = table->next()) {
    if (!more) return more.error();
    if (auto whole = table->check_width(); !whole) return whole.error();
    if (std::ranges::all_of(table->fields(), &std::string_view::empty)) continue;
    const auto millicpus = base::whole_number_in(field("cpu_milli"));
    if (!millicpus) return table->error("cpu_milli is not a whole number");
    const core::SourcePos where = table->error({}).where;
    const std::string gres =
        "gpu:" + field("model") + ':' + (field("gpu").empty() ? "0" : field("gpu"));
    sorted.emplace(gres + ' ' + field("cpu_milli") + ' ' + field("memory_mib"),
                   ConfLine{{"NodeName", field("sn"), where},
                            {"CPUs", std::to_string(*millicpus / 1000), where},
                            {"RealMemory", field("memory_mib"), where},
                            {"Gres", gres, where}});
  }
  std::vector<ConfLine> lines{{{"DefMemPerCPU", "1", {}}}};
  for (auto& [key, line] : sorted) lines.push_back(std::move(line));
  return lines;
}

}  // namespace

bool is_site_description(std::string_view head) {
  if (is_node_table(head)) return true;
  while (!head.empty()) {
    std::string_view line = base::take_until(head, '\n');
    const std::string key = base::lower_case(base::without_blanks(base::take_until(line, '=')));
    if (key == "nodename" || key == "partitionname" || key == "clustername" ||
        key.starts_with("include "))
      return true;
  }
  return false;
}

Result<SlurmConf> read_slurm_conf(base::TextSource text, std::span<const std::string> more) {
  const std::string file = text.bytes->name();
  ConfReader reader;
  reader.conf.is_node_table = is_node_table(text.head);
  auto lines = reader.conf.is_node_table ? lines_of_node_table(std::move(text))
                                         : read_conf_lines(std::move(text), reader.conf.files);
  if (!lines) return lines.error();
  for (std::size_t index = 0; index < more.size(); ++index) {
    auto line = parse_conf_line(more[index], {settings_file, static_cast<int>(index) + 1, 0});
    if (!line) return line.error();
    lines->push_back(std::move(*line));
  }
  UnreadPairs unread;
  for (ConfLine& line : *lines) {
    unread.watch(line);
    reader.take(line);
  }
  auto conf = reader.finish(file);
  if (!conf) return conf;
  if (auto listed = unread.list_in(*conf); !listed) return listed.error();
  return conf;
}

}  // namespace nexa::formats
