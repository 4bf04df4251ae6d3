// SPDX-License-Identifier: GPL-2.0-or-later

// Slurm's select/cons_tres, but replicas of one job never share a fault domain, and get the best
// of the free nodes as nexad's policies rank them. Only what differs is defined here: Slurm finds
// all other functions in its own select_cons_tres.so, which this is linked with. It calls both
// functions with its lock on jobs held for writing.
//
// This plugin has the name and the number of Slurm's, and comes before it in PluginDir. So nothing
// depends on it: machines without the file, and a Slurm for which it was not built, take the next
// one of that name, which is Slurm's. Settings and saved jobs are the same with both.
//
// With `SchedulerType=sched/nexapod` it also lets nobody else start jobs: Slurm would start one
// that comes while there is room at once, whatever else waits.

#include <dlfcn.h>
#include <sys/prctl.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <ctime>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "plugins/slurm/guard.hpp"
#include "plugins/slurm/list_text.hpp"
#include "plugins/slurm/replica_groups.hpp"
#include "plugins/slurm/replica_mark.hpp"
#include "plugins/slurm/slurm_api.hpp"

NEXA_SLURM_PLUGIN("cons_tres that keeps nexapod's replicas apart", "select/cons_tres")
NEXA_SLURM_EXPORT const uint32_t plugin_id = SELECT_PLUGIN_CONS_TRES;

namespace nexa::slurm {
namespace {

struct FreeBitmap {
  void operator()(bitstr_t* bitmap) const { bit_free(bitmap); }
};
using Bitmap = std::unique_ptr<bitstr_t, FreeBitmap>;

/// Lets a map with texts as its keys be asked for a part of another text.
struct HashText {
  using is_transparent = void;  // NOLINT(readability-identifier-naming): the library's name
  std::size_t operator()(std::string_view text) const {
    return std::hash<std::string_view>{}(text);
  }
};

/// Name and features of the node with this index; empty if there is none.
std::pair<const char*, const char*> describe_node(int index) {
  const node_record_t* const node = node_record_table_ptr[index];
  if (node == nullptr || node->name == nullptr) return {"", ""};
  const char* const features = node->config_ptr == nullptr ? nullptr : node->config_ptr->feature;
  return {node->name, features == nullptr ? "" : features};
}

/// Whether a job would have to wait for the node to boot.
bool is_asleep(int index) {
  const node_record_t* const node = node_record_table_ptr[index];
  return node == nullptr || IS_NODE_POWERED_DOWN(node) || IS_NODE_POWERING_UP(node);
}

/// Names that Slurm does not know are left out, and a text that is no host list names no node.
Bitmap nodes_of_host_list(const std::string& list) {
  Bitmap nodes(bit_alloc(node_record_count));
  auto* const names = hostlist_create(list.c_str());
  if (names == nullptr) return nodes;
  while (char* const name = hostlist_shift(names)) {
    const node_record_t* const node = find_node_record2(name);
    if (node != nullptr) bit_set(nodes.get(), node->index);
    std::free(name);
  }
  hostlist_destroy(names);
  return nodes;
}

/// The nodes of each fault domain and host list, as they were some seconds ago. Whoever begins is
/// held against what they are.
class NodeSets {
 public:
  void remove_from(bitstr_t* nodes, const std::vector<std::string_view>& domains) {
    refresh();
    for (const std::string_view domain : domains) {
      const auto found = of_domain_.find(domain);
      if (found != of_domain_.end()) bit_and_not(nodes, found->second.get());
    }
  }

  /// Valid until the next call.
  bitstr_t* named(std::string_view host_list) {
    refresh();
    const auto found = of_host_list_.find(host_list);
    if (found != of_host_list_.end()) return found->second.get();
    if (of_host_list_.size() == most_host_lists) of_host_list_.clear();
    const std::string text(host_list);
    return of_host_list_.emplace(text, nodes_of_host_list(text)).first->second.get();
  }

  /// Those of them that need not boot, or all if there are none.
  Bitmap soonest_among(bitstr_t* nodes) {
    refresh();
    Bitmap soonest(bit_copy(nodes));
    if (bit_overlap_any(nodes, awake_.get()) != 0) bit_and(soonest.get(), awake_.get());
    return soonest;
  }

  void expire() { checked_at_ = 0; }

 private:
  void refresh() {
    const std::time_t now = std::time(nullptr);
    const auto count = static_cast<std::size_t>(node_record_count);
    if (now < checked_at_ + seconds_between_checks && described_.size() == count) return;
    checked_at_ = now;
    bool is_same = described_.size() == count;
    described_.resize(count);
    awake_.reset(bit_alloc(node_record_count));
    for (int index = 0; index < node_record_count; ++index) {
      if (!is_asleep(index)) bit_set(awake_.get(), index);
      auto& [known_name, known_features] = described_[static_cast<std::size_t>(index)];
      const auto [name, features] = describe_node(index);
      if (known_name == name && known_features == features) continue;
      known_name = name;
      known_features = features;
      is_same = false;
    }
    if (!is_same) rebuild();
  }

  void rebuild() {
    of_domain_.clear();
    of_host_list_.clear();
    for (int index = 0; index < node_record_count; ++index) {
      const auto& [name, features] = described_[static_cast<std::size_t>(index)];
      if (name.empty()) continue;
      for (const std::string& domain : fault_domains(name, features)) {
        Bitmap& nodes = of_domain_[domain];
        if (!nodes) nodes.reset(bit_alloc(node_record_count));
        bit_set(nodes.get(), index);
      }
    }
  }

  static constexpr std::time_t seconds_between_checks = 10;  // each costs 50 ns per node
  static constexpr std::size_t most_host_lists = 4096;

  std::vector<std::pair<std::string, std::string>> described_;
  std::unordered_map<std::string, Bitmap, HashText, std::equal_to<>> of_domain_;
  std::unordered_map<std::string, Bitmap, HashText, std::equal_to<>> of_host_list_;
  Bitmap awake_;
  std::time_t checked_at_ = 0;
};

struct State {
  ReplicaGroups groups;
  std::time_t groups_known_at = 0;
  NodeSets node_sets;
};

/// Never destroyed, since Slurm's functions may be gone by then.
State& state() {
  static State& only = *new State;
  return only;
}

Guard guard(
    [](const char* function, const char* reason) {
      error("nexapod: %s failed: %s; replicas are not kept apart until slurmctld is restarted",
            function, reason);
    },
    log_time);

/// Where Slurm remembers that the job has run.
FaultDomains domains_of_past(const job_record_t& job) {
  if (job.system_comment != nullptr) return parse_trace(job.system_comment);
  const node_record_t* const node = job.nodes == nullptr ? nullptr : find_node_record(job.nodes);
  if (node == nullptr) return {};
  const auto [name, features] = describe_node(static_cast<int>(node->index));
  return fault_domains(name, features);
}

/// The groups, with what Slurm says of those that this process has not seen begin.
ReplicaGroups& known_groups() {
  ReplicaGroups& groups = state().groups;
  if (!is_outdated(state().groups_known_at)) return groups;
  std::unordered_set<ReplicaGroup> jobs;
  for_each_job([&](const job_record_t& job) {
    if (job.admin_comment == nullptr) return;
    const auto mark = parse_replica_mark(job.admin_comment);
    if (!mark) return;
    jobs.insert(group_of(*mark));
    groups.take(*mark, domains_of_past(job));
  });
  groups.keep_only(jobs);
  return groups;
}

/// Slurm's main scheduler starts no job behind one that waits for nodes. A replica may wait for
/// long if no fault domain is left for it, so it is looked at ever less often, down to once a
/// minute.
void postpone(const job_record_t& job) {
  const std::time_t now = std::time(nullptr);
  const std::time_t waited = now - job.details->submit_time;
  if (waited < 10) return;  // nodes may be about to register
  std::time_t& begin_time = job.details->begin_time;
  begin_time = std::max(begin_time, now + std::min<std::time_t>(waited, 60));
}

/// Takes away the nodes that the job must not get. Where Slurm only asks whether the job could ever
/// run it must not be told no, since it would refuse or hold the job.
void keep_apart(const job_record_t& job, const ReplicaMark& mark, bitstr_t* nodes,
                uint32_t fewest_nodes, uint16_t mode) {
  const auto taken = known_groups().taken(mark);
  if (taken.empty()) return;
  if (!SELECT_IS_MODE_TEST_ONLY(mode)) {
    state().node_sets.remove_from(nodes, taken);
    return;
  }
  const Bitmap allowed(bit_copy(nodes));
  state().node_sets.remove_from(allowed.get(), taken);
  if (static_cast<uint32_t>(bit_set_count(allowed.get())) < fewest_nodes) postpone(job);
}

/// The parts of `nodes` that are tried before all of them, the best first.
std::vector<Bitmap> ranks_among(bitstr_t* nodes, std::string_view ranking) {
  std::vector<Bitmap> ranks;
  const Bitmap soonest = state().node_sets.soonest_among(nodes);
  while (!ranking.empty()) {
    bitstr_t* const rank = state().node_sets.named(take_part(ranking, '>'));
    if (bit_overlap_any(soonest.get(), rank) == 0) continue;
    if (bit_super_set(nodes, rank) != 0) break;
    bit_and(ranks.emplace_back(bit_copy(soonest.get())).get(), rank);
  }
  return ranks;
}

/// Then every rank has room, and replicas would crowd into the best one while others are idle.
bool may_get_busy_cores(const job_record_t& job) {
  const unsigned share = job.part_ptr == nullptr ? 0 : job.part_ptr->max_share;
  return suspends_jobs() || share > (SHARED_FORCE | 1);
}

/// Leaves in `nodes` those that the job may have, and returns those that it should have.
std::vector<Bitmap> narrow(const job_record_t& job, bitstr_t* nodes, uint32_t fewest_nodes,
                           uint16_t mode) {
  const auto mark = parse_replica_mark(job.admin_comment);
  if (!mark || job.details == nullptr || is_shadow()) return {};
  keep_apart(job, *mark, nodes, fewest_nodes, mode);
  if (!SELECT_IS_MODE_RUN_NOW(mode) || mark->ranking.empty() || may_get_busy_cores(job)) return {};
  return ranks_among(nodes, mark->ranking);
}

FaultDomains domains_of_present(const job_record_t& job) {
  FaultDomains domains;
  const auto end = static_cast<int>(bit_fls(job.node_bitmap)) + 1;
  for (int index = std::max(static_cast<int>(bit_ffs(job.node_bitmap)), 0); index < end; ++index) {
    if (!bit_test(job.node_bitmap, index)) continue;
    const auto [name, features] = describe_node(index);
    for (std::string& domain : fault_domains(name, features)) domains.push_back(std::move(domain));
  }
  return domains;
}

/// Notes where the job begins, also in Slurm's own record of it. False if another replica has been
/// there, which happens only when the nodes have changed lately.
bool begin(job_record_t& job) {
  const auto mark = parse_replica_mark(job.admin_comment);
  if (!mark) return true;
  ReplicaGroups& groups = known_groups();
  const FaultDomains domains = domains_of_present(job);
  const auto taken = groups.taken(*mark);
  const auto shared =
      std::find_first_of(taken.begin(), taken.end(), domains.begin(), domains.end());
  if (shared != taken.end()) {
    info(
        "nexapod: JobId=%u, replica %s, %s start in a fault domain that another replica has used: "
        "%s",
        job.job_id, to_text(mark->key).c_str(), is_shadow() ? "should not" : "must not",
        std::string(*shared).c_str());
    state().node_sets.expire();
    if (!is_shadow()) return false;
  }
  groups.take(*mark, domains);
  FaultDomains trace;
  if (job.system_comment != nullptr) trace = parse_trace(job.system_comment);
  if (job.system_comment != nullptr && trace.empty()) return true;  // somebody else's comment
  trace.insert(trace.end(), domains.begin(), domains.end());
  xfree(job.system_comment);
  job.system_comment = xstrdup(to_trace(trace).c_str());
  return true;
}

bool may_start_jobs() {
  if (!is_scheduled_by_nexapod()) return true;
  std::array<char, 16> name{};  // the longest that Linux has
  prctl(PR_GET_NAME, name.data());
  return std::string_view(name.data()) == scheduling_thread;
}

/// A function of Slurm's own plugin. That has a soname, which this one lacks: so the name means it.
template <class Function>
Function* stock(const char* name) {
  static void* const library = dlopen("select_cons_tres.so", RTLD_LAZY | RTLD_NOLOAD);
  return library == nullptr ? nullptr : reinterpret_cast<Function*>(dlsym(library, name));
}

}  // namespace
}  // namespace nexa::slurm

using nexa::slurm::stock;

NEXA_SLURM_EXPORT int select_p_job_test(
    job_record_t* job, bitstr_t* nodes, uint32_t fewest_nodes, uint32_t most_nodes,
    uint32_t wanted_nodes, uint16_t mode, nexa::slurm::SlurmList* preemptible,
    nexa::slurm::SlurmList** preempted,
    nexa::slurm::ReservedResources* reserved NEXA_SINCE_24_11(, will_run_data_t* will_run)) {
  static const auto stock_test = stock<decltype(select_p_job_test)>("select_p_job_test");
  if (SELECT_IS_MODE_RUN_NOW(mode) && !nexa::slurm::may_start_jobs()) return SLURM_ERROR;
  std::vector<nexa::slurm::Bitmap> ranks;
  if (job->admin_comment != nullptr) {
    nexa::slurm::guard.run("select_p_job_test",
                           [&] { ranks = nexa::slurm::narrow(*job, nodes, fewest_nodes, mode); });
  }
  const auto test = [&](bitstr_t* among, nexa::slurm::SlurmList* victims) {
    return stock_test(job, among, fewest_nodes, most_nodes, wanted_nodes, mode, victims, preempted,
                      reserved NEXA_SINCE_24_11(, will_run));
  };
  for (const nexa::slurm::Bitmap& rank : ranks) {
    // Nobody is preempted for a better node.
    if (test(rank.get(), nullptr) != SLURM_SUCCESS) continue;
    bit_copybits(nodes, rank.get());
    return SLURM_SUCCESS;
  }
  return test(nodes, preemptible);
}

NEXA_SLURM_EXPORT int select_p_job_begin(job_record_t* job) {
  static const auto stock_begin = stock<decltype(select_p_job_begin)>("select_p_job_begin");
  bool may_begin = true;
  if (job->admin_comment != nullptr) {
    nexa::slurm::guard.run("select_p_job_begin", [&] { may_begin = nexa::slurm::begin(*job); });
  }
  return may_begin ? stock_begin(job) : SLURM_ERROR;
}
