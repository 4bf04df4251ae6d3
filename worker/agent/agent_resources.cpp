#include "worker/agent/agent_resources.hpp"

#include <sched.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <thread>

#include "base/crypto/sha256.hpp"
#include "worker/executor.hpp"

namespace nexa::worker {
namespace {

constexpr int executor_niceness = 10;

/// Keeps this thread, and the processes that it starts, to so many CPUs and out of the owner's way.
void confine_thread(std::uint32_t cores, const std::string& name, bool is_idle_class) {
  ::setpriority(PRIO_PROCESS, 0, executor_niceness);  // on Linux, of this thread only
  if (is_idle_class) {
    constexpr int io_priority_of_thread = 1;
    constexpr int idle_io_class = 3 << 13;
    const sched_param none{};
    ::sched_setscheduler(0, SCHED_IDLE, &none);
    ::syscall(SYS_ioprio_set, io_priority_of_thread, 0, idle_io_class);
  }
  cpu_set_t allowed{};
  if (::sched_getaffinity(::getpid(), sizeof allowed, &allowed) != 0) return;
  std::vector<std::size_t> cpus;
  for (std::size_t cpu = 0; cpu < CPU_SETSIZE; ++cpu) {
    if (CPU_ISSET(cpu, &allowed)) cpus.push_back(cpu);
  }
  cpu_set_t chosen{};
  const std::size_t first = base::sha256(name).bytes[0];  // agents on one machine then differ
  for (std::size_t i = 0; i < cores; ++i) CPU_SET(cpus[(first + i) % cpus.size()], &chosen);
  ::sched_setaffinity(0, sizeof chosen, &chosen);
}

std::string server_of(const AgentConfig& config) {
  return config.server + ' ' + config.fingerprint;
}

}  // namespace

core::Result<base::Subprocess> ExecutorStarter::start(const std::string& program,
                                                      const AgentHome& home,
                                                      const AgentConfig& config,
                                                      const std::string& directory) {
  const std::lock_guard lock(mutex_);
  const std::pair terms(config.offer.cores, config.idle.after != core::Duration{});
  if (std::exchange(terms_, terms) != terms) forks_.emplace(program);
  // A thread cannot raise its priority again, so one is made for the case that the server starts.
  std::optional<core::Result<base::Subprocess>> started;
  std::thread([&] {
    confine_thread(terms.first, config.name, terms.second);
    started = forks_->start(execute_replica_mode, directory, directory + "/executor.log",
                            trial_of(home).sandbox_cache());
  }).join();
  return std::move(*started);
}

core::Result<std::unique_ptr<protocol::ApiClient>> SpareClients::take(const AgentConfig& config,
                                                                      const base::NoteSigner& key) {
  const std::lock_guard lock(mutex_);
  std::erase_if(spare_, [&](const auto& one) { return one.first != server_of(config); });
  if (spare_.empty()) return agent_client(config, key);
  auto client = std::move(spare_.back().second);
  spare_.pop_back();
  return client;
}

void SpareClients::give_back(const AgentConfig& config,
                             std::unique_ptr<protocol::ApiClient> client) {
  constexpr std::size_t most_spare = 4;
  const std::lock_guard lock(mutex_);
  client->set_tick({});
  if (spare_.size() < most_spare) spare_.emplace_back(server_of(config), std::move(client));
}

}  // namespace nexa::worker
