#include "formats/slurm/conf_values.hpp"

#include <fmt/ranges.h>
#include <algorithm>

namespace nexa::formats {
namespace {

/// Settings that change which job starts when, and that the simulator ignores.
constexpr std::string_view unmodelled_cluster_keys =
    "TopologyPlugin TopologyParam JobSubmitPlugins CliFilterPlugins OverTimeLimit "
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
    std::int64_t value = number.value_or(0);
    if (value > setting->most || (value < setting->least && name.starts_with("bf_"))) {
      value = setting->slurm_default;
      conf.cautions.push_back(fmt::format("{} is outside Slurm's range of {} to {}, so {} is used",
                                          item, setting->least, setting->most, value));
    }
    conf.rules.settings.*setting->member = value;
  } else if (name == "defer" || name == "defer_batch") {
    conf.rules.defers = true;
  } else if (!name.empty() && !is_about_overhead(name)) {
    conf.note_not_modelled(std::string(item));
  } else {
    conf.without_effect.emplace_back(item);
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
  conf.names_priority_type = !values.word("PriorityType").empty();
  values.list_other_words("PriorityType", "priority/basic priority/multifactor", "", conf);
  values.list_other_words("PriorityFavorSmall", "yes no true false 0 1", "", conf);
  rules.favors_small = values.is_yes("PriorityFavorSmall");
  rules.dampening = std::max(values.number("FairShareDampeningFactor").value_or(1), 1U);
  conf.priority_weights = values.weights("PriorityWeightTRES", conf).value_or(TresWeights{});
  conf.priority_flags = values.words("PriorityFlags");
  rules.is_fair_tree =
      !conf.has_priority_flag("no_fair_tree") && !conf.has_priority_flag("depth_oblivious");
  rules.size_is_relative_to_time = conf.has_priority_flag("small_relative_to_time");
  rules.bills_largest_resource = conf.has_priority_flag("max_tres");
  values.list_other_words(
      "PriorityFlags",
      "no_normal_all no_normal_assoc no_normal_part no_normal_qos no_normal_tres fair_tree "
      "no_fair_tree max_tres small_relative_to_time calculate_running",
      "", conf);
}

void read_selection(const ConfValues& values, SlurmConf& conf) {
  const std::vector<std::string> words = values.words("SelectTypeParameters");
  const auto has = [&](std::string_view part) {
    return std::any_of(words.begin(), words.end(),
                       [part](const std::string& word) { return word.find(part) != word.npos; });
  };
  conf.allocates_memory = words.empty() || has("memory");
  conf.allocates_cores = !has("cr_cpu");
  values.list_other_words("SelectTypeParameters",
                          "cr_core cr_core_memory cr_cpu cr_cpu_memory cr_memory cr_lln", "", conf);
  values.list_other_words(
      "SelectType", "select/cons_tres select/cons_res select/linear select/nexapod", "", conf);
}

void read_preemption(const ConfValues& values, SlurmConf& conf) {
  const std::string type = values.word("PreemptType");
  conf.rules.preemption = type == "preempt/partition_prio" ? core::Preemption::by_partition
                          : type == "preempt/qos"          ? core::Preemption::by_qos
                                                           : core::Preemption::none;
  conf.rules.sorts_preemptors_first = true;
  conf.requeues_jobs = values.word("JobRequeue") != "0";
  conf.preempt_mode = conf.preempt_mode_of(values.word("PreemptMode"));
  if (values.word("PreemptMode") == "suspend")
    conf.cautions.emplace_back("Slurm needs PreemptMode=SUSPEND,GANG to resume suspended jobs");
  values.list_other_words("PreemptType", "preempt/none preempt/partition_prio preempt/qos", "",
                          conf);
  values.list_other_words("PreemptMode", "off requeue cancel suspend gang", "", conf);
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

void ConfValues::list_other_words(std::string_view key, std::string_view known,
                                  const std::string& prefix, SlurmConf& conf) const {
  for (const std::string& one : words(key)) {
    if (!one.empty() && fmt::format(" {} ", known).find(' ' + one + ' ') == std::string::npos)
      conf.note_not_modelled(fmt::format("{}{}={}", prefix, key, one));
  }
}

MemoryDefault ConfValues::memory_default(const MemoryDefault& otherwise) const {
  const auto kib_of = [this](std::string_view key) {
    return word(key) == "unlimited"
               ? 0
               : value(key, parse_slurm_memory_kib, "a number of MiB").value_or(0);
  };
  MemoryDefault own{kib_of("DefMemPerCPU"), kib_of("DefMemPerNode")};
  // The two exclude each other, so a what-if that sets one replaces the other.
  const ConfPair* const per_node = find("DefMemPerNode");
  if (own.per_cpu_kib != 0 && own.per_node_kib != 0 && per_node->where.file == settings_file &&
      per_node > find("DefMemPerCPU"))
    own.per_cpu_kib = 0;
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
    if (!number || std::abs(*number) > 1e12 || (*number < 0 && key != "PriorityWeightTRES")) {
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
  values.list_other_words("AccountingStorageEnforce",
                          "0 1 none all associations limits nojobs nosteps qos safe wckeys", "",
                          conf);
  read_preemption(values, conf);
  conf.licenses =
      values.value("Licenses", parse_licenses, "a list such as matlab:4").value_or(conf.licenses);
  conf.accounted_tres = values.words("AccountingStorageTRES");
  values.list_not_modelled(unmodelled_cluster_keys, "", conf);
}

bool AccessList::admits(std::span<const std::string> names) const {
  const auto has_one = [names](const std::vector<std::string>& list) {
    return std::find_first_of(list.begin(), list.end(), names.begin(), names.end()) != list.end();
  };
  return allowed.empty() || lists(allowed, "all") ? !has_one(denied) : has_one(allowed);
}

std::optional<core::PreemptMode> SlurmConf::preempt_mode_of(std::string_view words) const {
  while (!words.empty()) {
    const std::string_view word = base::take_until(words, ',');
    if (word == "off") return std::nullopt;
    if (word == "suspend") return core::PreemptMode::suspend;
    if (word == "requeue") return core::PreemptMode::requeue;
    if (word == "cancel") return core::PreemptMode::cancel;
  }
  return preempt_mode;
}

bool SlurmConf::has_priority_flag(std::string_view flag) const {
  return lists(priority_flags, flag);
}

void SlurmConf::note_not_modelled(const std::string& setting) {
  constexpr std::size_t most = 1000;
  if (not_modelled.size() < most && !lists(not_modelled, setting)) not_modelled.push_back(setting);
}

std::string conf_lines_of(const core::SlurmSettings& settings, const SlurmConf& conf,
                          bool with_parameters) {
  const core::SlurmSettings in_force = core::settings_in_force(settings, {});
  std::string lines;
  std::vector<std::string> parameters;
  const auto set_parameter = [&](const std::string& item) {
    std::erase_if(parameters, [&](std::string_view other) {
      return base::same_letters(base::take_until(other, '='), item.substr(0, item.find('=')));
    });
    parameters.push_back(item);
  };
  for (const std::string& item : conf.scheduler_parameters) set_parameter(item);
  bool has_parameter = with_parameters;
  for (const core::SlurmSetting& setting : core::slurm_settings) {
    if (settings.*setting.member == core::SlurmSettings::unset) continue;
    const std::int64_t value = in_force.*setting.member;
    if (!setting.key.empty()) {
      lines += fmt::format("{}={}\n", setting.key, value);
      continue;
    }
    set_parameter(fmt::format("{}={}", setting.name, value));
    has_parameter = true;
  }
  if (!lines.empty() && !conf.names_priority_type)
    lines.insert(0, "PriorityType=priority/multifactor\n");
  if (has_parameter) lines += fmt::format("SchedulerParameters={}\n", fmt::join(parameters, ","));
  return lines;
}

}  // namespace nexa::formats
