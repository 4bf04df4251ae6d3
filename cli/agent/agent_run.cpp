// `nexa agent run` and `nexa agent status`.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <thread>
#include <utility>

#include "base/crypto/key_file.hpp"
#include "base/crypto/secrets.hpp"
#include "base/metrics/metric_sheet.hpp"
#include "base/os/atomic_file.hpp"
#include "base/os/read_file.hpp"
#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "cli/agent/agent_commands.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/stop_signals.hpp"
#include "formats/results/output_guard.hpp"
#include "worker/agent/agent.hpp"
#include "worker/replica_folder.hpp"

namespace nexa::cli {
namespace {

std::string agent_metrics(const Answered& status) {
  base::MetricSheet sheet;
  const auto count = [&](const char* name) {
    return static_cast<double>(number_in(status, name).value_or(0));
  };
  const bool is_connected =
      text_in(status, "error").empty() && text_in(status, "state") != "stopped";
  sheet.add("agent_connected", "Whether the last heartbeat was answered.", is_connected ? 1 : 0);
  sheet.add("agent_replicas_running", "Replicas on this machine.", count("running"));
  sheet.add("agent_replicas_total", "Uploaded replicas.", count("results"),
            {{"outcome", "result"}});
  sheet.add("agent_replicas_total", "", count("failures"), {{"outcome", "failure"}});
  sheet.add("agent_core_seconds_total", "Core time of uploaded replicas.", count("core_seconds"));
  for (const char* const kind : {"earned", "unvested", "withdrawable", "stake"}) {
    const auto credits = base::parse_credits(text_in(member(status, "earnings"), kind));
    if (!credits) continue;
    sheet.add("agent_credits", "Credits, as nexad last reported.",
              static_cast<double>(credits->micro()) / 1e6, {{"kind", kind}});
  }
  return sheet.text();
}

/// What the agent has last written, with its settings.
Answered agent_status(const worker::AgentHome& home, const worker::AgentConfig& config) {
  Answered status{{"name", config.name},
                  {"cluster", config.cluster},
                  {"server", config.server},
                  {"state", "starting"}};
  const Answered last =
      Answered::parse(base::read_file(home.status_file(), 1 << 20).value_or(""), nullptr, false);
  if (last.is_object()) status.update(last);
  if (home.lock()) status.update({{"state", "stopped"}, {"running", 0}, {"idle", ""}});
  status.update({{"paused", config.paused},
                 {"hours", config.hours},
                 {"when_idle_s", config.idle.after / core::seconds(1)},
                 {"cores", config.offer.cores},
                 {"memory_kib", config.offer.memory_kib},
                 {"disk_kib", config.disk_kib},
                 {"price", base::to_text(config.offer.price)},
                 {"listed", config.offer.is_listed}});
  return status;
}

std::string agent_status_text(const Answered& status, const worker::AgentConfig& config) {
  std::string text;
  for (const char* const name :
       {"name", "cluster", "server", "state", "paused", "hours", "cores"}) {
    text += base::labelled_line(name, cell(status, name));
  }
  if (config.idle.after != core::Duration{}) {
    text += base::labelled_line(
        "when idle", fmt::format("for {}, below {} busy cores", base::to_text(config.idle.after),
                                 base::decimal_text(config.idle.load_millicores, 3)));
  }
  text += base::labelled_line("memory", base::memory_text(config.offer.memory_kib));
  text += base::labelled_line(
      "disk", config.disk_kib == 0 ? "half of the free space" : base::memory_text(config.disk_kib));
  const std::string listed = text_in(status, "listed_price");
  const bool is_other = !listed.empty() && listed != cell(status, "price");
  text += base::labelled_line("price",
                              cell(status, "price") + (is_other ? ", listed at " + listed : ""));
  text += base::labelled_line("speed", cell(status, "measured_speed"));
  for (const char* const name : {"tier", "rate", "running", "results", "failures"}) {
    text += base::labelled_line(name, cell(status, name));
  }
  for (const char* const name : {"earned", "unvested", "withdrawable", "stake"}) {
    text += base::labelled_line(name, cell(member(status, "earnings"), name));
  }
  for (const char* const name : {"degraded", "idle"}) {
    if (!text_in(status, name).empty()) text += base::labelled_line(name, cell(status, name));
  }
  for (const Answered& notice : member(status, "notices")) {
    if (notice.is_string()) text += base::labelled_line("notice", shown(notice.get<std::string>()));
  }
  for (const char* const name : {"error", "offer_error", "returned"}) {
    if (!text_in(status, name).empty()) text += base::labelled_line("problem", cell(status, name));
  }
  return text;
}

/// `nexa agent status` takes the lock for an instant.
core::Result<base::FileDescriptor> lock_patiently(const worker::AgentHome& home) {
  auto lock = home.lock();
  if (lock) return lock;
  std::this_thread::sleep_for(std::chrono::milliseconds(100));
  return home.lock();
}

}  // namespace

int show_agent(const worker::AgentHome& home, bool as_metrics, const GlobalOptions& options) {
  const auto config = home.load();
  if (!config) return report_error(config.error(), options);
  const Answered status = agent_status(home, *config);
  base::print(as_metrics     ? agent_metrics(status)
              : options.json ? document_text(document_of("nexa.agent_status/1", status))
                             : agent_status_text(status, *config));
  return exit_done;
}

int run_agent(const worker::AgentHome& home, const std::string& metrics_file,
              const std::string& fault, const GlobalOptions& options) {
  const auto safe =
      formats::check_replaceable({{metrics_file, formats::OutputKind::agent_metrics}});
  if (!safe) return report_error(safe.error(), options);
  if (const auto config = home.load(); !config) return report_error(config.error(), options);
  const auto lock = lock_patiently(home);
  if (!lock) return report_error(lock.error(), options);
  if (const auto able = try_agent_sandbox(home); !able) return report_error(able.error(), options);
  base::protect_secrets();
  auto key = base::read_key_file(home.key_file());
  if (!key) return report_error(key.error(), options);
  if (!metrics_file.empty()) {
    if (const auto written = base::write_file(metrics_file, ""); !written)
      return report_error(written.error(), options);
  }
  const auto& faults = core::virtual_fault_names;
  worker::AgentContext context{.home = home,
                               .key = std::move(*key),
                               // Still this program after an upgrade has replaced its file.
                               .program = "/proc/self/exe",
                               .fault = static_cast<core::VirtualFault>(
                                   std::find(faults.begin(), faults.end(), fault) - faults.begin()),
                               .log = [&options](const std::string& line) {
                                 if (!options.quiet)
                                   std::fputs((shown(line) + '\n').c_str(), stderr);
                               }};
  StopSignals::install();
  std::signal(SIGPIPE, SIG_IGN);
  Answered written;
  const auto done =
      worker::run_agent(context, StopSignals::stop_wanted(), [&](const Answered& status) {
        if (std::exchange(written, status) == status) return;
        // On a full disk the agent goes on without them.
        static_cast<void>(
            worker::write_record(home.status_file(), document_text(status)).has_value());
        if (!metrics_file.empty())
          static_cast<void>(base::write_file(metrics_file, agent_metrics(status)).has_value());
      });
  return done ? exit_done : report_error(done.error(), options);
}

}  // namespace nexa::cli
