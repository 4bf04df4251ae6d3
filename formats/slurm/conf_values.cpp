#include "formats/slurm/conf_values.hpp"

#include <fmt/ranges.h>
#include <algorithm>

namespace nexa::formats {
namespace {

/// Settings that change which job starts when, and that the simulator ignores.
constexpr std::string_view unmodelled_cluster_keys =
    "TopologyPlugin TopologyParam JobSubmitPlugins CliFilterPlugins Licenses OverTimeLimit "
    "CompleteWait PreemptExemptTime PreemptParameters PriorityUsageResetPeriod "
    "PrioritySiteFactorPlugin "
    "SuspendTime Prolog Epilog PrologSlurmctld EpilogSlurmctld MaxMemPerCPU MaxMemPerNode "
    "DefCpuPerGPU "
    "DefMemPerGPU MCSPlugin BurstBufferType FederationParameters NodeFeaturesPlugins MaxJobCount";

/// Whether an entry of SchedulerParameters has no effect on a cluster whose passes take no time.
bool is_about_overhead(std::string_view name) {
  constexpr std::string_view names =
      " bf_continue bf_yield_interval bf_yield_sleep bf_yield_rpc_cnt max_rpc_cnt max_script_size "
      "max_submit_line_size max_array_tasks kill_invalid_depend nohold_on_prolog_fail "
      "salloc_wait_nodes sbatch_wait_nodes enable_user_top build_queue_timeout ";
  return names.find(' ' + std::string(name) + ' ') != names.npos;
}

bool lists(const std::vector<std::string>& words, std::string_view word) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

void read_scheduler_parameter(const ConfValues& values, const ConfPair& pair, std::string_view item,
                              SlurmConf& conf) {
  conf.scheduler_parameters.emplace_back(item);
  std::string_view text = item;
  const std::string name = base::lower_case(base::take_until(text, '='));
  const auto* const setting = std::find_if(
      core::slurm_settings.begin(), core::slurm_settings.end(),
      [&](const core::SlurmSetting& one) { return one.key.empty() && one.name == name; });
  if (name == "bf_interval" && text == "-1") {
    conf.rules.has_backfill = false;
  } else if (setting != core::slurm_settings.end() && (name != "sched_interval" || text != "-1")) {
    const auto number = base::whole_number_in(text);
    if (!number) {
      values.fail(pair,
                  fmt::format("{} is {}, but must be a whole number", name, base::in_quotes(text)));
    }
    conf.rules.settings.*setting->member = number.value_or(0);
  } else if (name == "defer" || name == "defer_batch") {
    conf.rules.defers = true;
  } else if (!name.empty() && !is_about_overhead(name)) {
    conf.note_not_modelled(std::string(item));
  }
}

void read_priorities(const ConfValues& values, SlurmConf& conf) {
  core::Site& rules = conf.rules;
  for (const core::SlurmSetting& setting : core::slurm_settings) {
    if (setting.key.empty()) continue;
    if (setting.unit.empty()) {
      if (const auto weight = values.number(setting.key)) rules.settings.*setting.member = *weight;
    } else if (const auto time = values.duration(setting.key)) {
      rules.settings.*setting.member = std::min<std::int64_t>(
          std::chrono::ceil<std::chrono::minutes>(*time).count(), core::largest_slurm_setting);
    }
  }
  rules.is_multifactor = values.word("PriorityType") != "priority/basic";
  rules.favors_small = values.is_yes("PriorityFavorSmall");
  rules.dampening = std::max(values.number("FairShareDampeningFactor").value_or(1), 1U);
  conf.priority_weights = values.weights("PriorityWeightTRES", conf).value_or(TresWeights{});
  conf.priority_flags = values.words("PriorityFlags");
  rules.is_fair_tree =
      !conf.has_priority_flag("no_fair_tree") && !conf.has_priority_flag("depth_oblivious");
  rules.size_is_relative_to_time = conf.has_priority_flag("small_relative_to_time");
  rules.bills_largest_resource = conf.has_priority_flag("max_tres");
  for (const std::string& flag : conf.priority_flags) {
    const bool is_modelled = flag.starts_with("no_normal") || flag.ends_with("fair_tree") ||
                             flag == "max_tres" || flag == "small_relative_to_time" ||
                             flag == "calculate_running" || flag.empty();
    if (!is_modelled) conf.note_not_modelled("PriorityFlags=" + flag);
  }
}

void read_selection(const ConfValues& values, SlurmConf& conf) {
  const std::vector<std::string> words = values.words("SelectTypeParameters");
  const auto has = [&](std::string_view part) {
    return std::any_of(words.begin(), words.end(),
                       [part](const std::string& word) { return word.find(part) != word.npos; });
  };
  conf.allocates_memory = words.empty() || has("memory");
  conf.allocates_cores = !has("cr_cpu");
  for (const std::string& word : words) {
    const bool is_modelled = word.starts_with("cr_core") || word.starts_with("cr_cpu") ||
                             word == "cr_memory" || word == "cr_lln";
    if (!is_modelled) conf.note_not_modelled("SelectTypeParameters=" + word);
  }
}

}  // namespace

void ConfValues::list_not_modelled(std::string_view keys, const std::string& prefix,
                                   SlurmConf& conf) const {
  while (!keys.empty()) {
    const std::string_view key = base::take_until(keys, ' ');
    const std::string value = word(key);
    const bool is_off = value.empty() || value == "0" || value == "no" || value == "-1" ||
                        value == "unlimited" || value == "infinite" || value.ends_with("none") ||
                        value.ends_with("/default") || value.ends_with("/flat");
    if (!is_off) conf.note_not_modelled(prefix + std::string(key) + '=' + find(key)->value);
  }
}

MemoryDefault ConfValues::memory_default(const MemoryDefault& otherwise) const {
  const auto kib_of = [this](std::string_view key) {
    return word(key) == "unlimited"
               ? 0
               : value(key, parse_slurm_memory_kib, "a number of MiB").value_or(0);
  };
  const MemoryDefault own{kib_of("DefMemPerCPU"), kib_of("DefMemPerNode")};
  return own.per_cpu_kib + own.per_node_kib != 0 ? own : otherwise;
}

std::optional<TresWeights> ConfValues::weights(std::string_view key, SlurmConf& conf) const {
  if (word(key).empty()) return std::nullopt;
  TresWeights weights;
  for (const std::string& item : words(key)) {
    std::string_view text = item;
    const std::string_view name = base::take_until(text, '=');
    // `Mem=0.25G` is 0.25 per GiB.
    const std::size_t unit = text.empty() ? text.npos : std::string_view("kmgtp").find(text.back());
    const auto number =
        base::real_number_in(text.substr(0, text.size() - (unit == text.npos ? 0 : 1)));
    if (!number || *number < 0 || *number > 1e12) {
      fail(*find(key), fmt::format("{} is not a weight such as CPU=1.5", base::in_quotes(item)));
    } else if (name == "mem") {
      weights.mib =
          unit == text.npos ? *number : std::ldexp(*number, 10 - 10 * static_cast<int>(unit));
    } else if (name.starts_with("gres/gpu:")) {
      weights.typed_gpus[std::string(name.substr(name.find(':') + 1))] = *number;
    } else if (name == "cpu" || name == "node" || name == "gres/gpu") {
      (name == "cpu" ? weights.cpu : name == "node" ? weights.node : weights.gpu) = *number;
    } else {
      conf.note_not_modelled(fmt::format("{} of {}", key, name));
    }
  }
  return weights;
}

void read_cluster_settings(const ConfValues& values, const ConfLine& pairs, SlurmConf& conf) {
  if (const ConfPair* const name = values.find("ClusterName")) conf.name = name->value;
  conf.rules.has_backfill = values.word("SchedulerType") != "sched/builtin";
  if (!lists({"", "sched/builtin", "sched/backfill"}, values.word("SchedulerType"))) {
    values.list_not_modelled("SchedulerType", "", conf);
  }
  for (const ConfPair& pair : pairs) {
    if (!base::same_letters(pair.key, "SchedulerParameters")) continue;
    pair.note_read();
    for (std::string_view rest = pair.value; !rest.empty();)
      read_scheduler_parameter(values, pair, base::take_until(rest, ','), conf);
  }
  // Only the message that an epilog has ended makes slurmctld schedule at once.
  if (values.word("Epilog").empty()) conf.rules.defers = true;
  read_priorities(values, conf);
  read_selection(values, conf);
  const std::vector<std::string> enforced = values.words("AccountingStorageEnforce");
  conf.enforces_limits =
      lists(enforced, "limits") || lists(enforced, "safe") || lists(enforced, "all");
  const std::string type = values.word("PreemptType");
  conf.rules.preemption = type == "preempt/partition_prio" ? core::Preemption::by_partition
                          : type == "preempt/qos"          ? core::Preemption::by_qos
                                                           : core::Preemption::none;
  conf.preempts_by_requeue = values.word("PreemptMode") == "requeue";
  if (!lists({"requeue", "off"}, values.word("PreemptMode")))
    values.list_not_modelled("PreemptMode", "", conf);
  if (conf.preempts_by_requeue && values.word("JobRequeue") == "0")
    conf.note_not_modelled("JobRequeue=0");
  values.list_not_modelled(unmodelled_cluster_keys, "", conf);
}

bool SlurmConf::has_priority_flag(std::string_view flag) const {
  return lists(priority_flags, flag);
}

void SlurmConf::note_not_modelled(const std::string& setting) {
  constexpr std::size_t most = 1000;
  if (not_modelled.size() < most && !lists(not_modelled, setting)) not_modelled.push_back(setting);
}

std::string conf_lines_of(const core::SlurmSettings& settings, const SlurmConf& conf) {
  const core::SlurmSettings in_force = core::settings_in_force(settings, {});
  std::string lines;
  std::vector<std::string> parameters = conf.scheduler_parameters;
  bool has_parameter = false;
  for (const core::SlurmSetting& setting : core::slurm_settings) {
    if (settings.*setting.member == core::SlurmSettings::unset) continue;
    const std::int64_t value = in_force.*setting.member;
    if (!setting.key.empty()) {
      lines += fmt::format("{}={}\n", setting.key, value);
      continue;
    }
    std::erase_if(parameters, [&](std::string_view item) {
      return base::same_letters(base::take_until(item, '='), setting.name);
    });
    parameters.push_back(fmt::format("{}={}", setting.name, value));
    has_parameter = true;
  }
  if (has_parameter) lines += fmt::format("SchedulerParameters={}\n", fmt::join(parameters, ","));
  return lines;
}

}  // namespace nexa::formats
