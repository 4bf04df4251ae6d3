#include "daemon/service.hpp"

#include <signal.h>
#include <spdlog/spdlog.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include <poll.h>
#include <vector>
#include "base/crypto/secrets.hpp"
#include "base/os/workers.hpp"
#include "core/build_info.hpp"
#include "core/policy_component.hpp"
#include "daemon/api/relay.hpp"
#include "daemon/api/server.hpp"
#include "daemon/backend/slurm_billing.hpp"
#include "daemon/daemon.hpp"
#include "daemon/events/job_packer.hpp"
#include "daemon/events/record_expiry.hpp"
#include "daemon/events/retention.hpp"
#include "daemon/events/scrubber.hpp"
#include "daemon/http/http_gateway.hpp"
#include "daemon/private_lifetime.hpp"
#include "daemon/screening/job_watcher.hpp"
#include "daemon/screening/screener.hpp"
#include "daemon/service_manager.hpp"
#include "daemon/standby_check.hpp"
#include "daemon/state/setup_change.hpp"
#include "daemon/store/fenced_storage.hpp"
#include "daemon/store/lease.hpp"
#include "daemon/tasks/input_stager.hpp"
#include "formats/config/unused_settings.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

constexpr unsigned worker_threads = 2;
/// How long a private daemon delays its end for control jobs. The rest run at its next start.
constexpr core::Duration time_for_controls = core::seconds(5);

/// What asks the daemon to do something from outside, as descriptors.
class Signals {
 public:
  static Result<Signals> catch_all() {
    sigset_t set;
    ::sigemptyset(&set);
    for (const int number : {SIGTERM, SIGINT, SIGHUP}) ::sigaddset(&set, number);
    ::pthread_sigmask(SIG_BLOCK, &set, nullptr);
    ::signal(SIGPIPE, SIG_IGN);
    base::FileDescriptor descriptor(::signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK));
    if (!descriptor.is_open()) return base::system_error("create", "a signal descriptor", errno);
    return Signals(std::move(descriptor));
  }
  [[nodiscard]] int descriptor() const { return descriptor_.get(); }
  /// The next one; 0 if there is none.
  [[nodiscard]] int take() const {
    signalfd_siginfo info{};
    if (::read(descriptor_.get(), &info, sizeof info) != sizeof info) return 0;
    return static_cast<int>(info.ssi_signo);
  }

 private:
  explicit Signals(base::FileDescriptor descriptor) : descriptor_(std::move(descriptor)) {}
  base::FileDescriptor descriptor_;
};

void log_error(const core::Error& error) {
  std::string place = error.where.file;
  if (error.where.line > 0) place += ':' + std::to_string(error.where.line);
  spdlog::error("{}{}{}", place, place.empty() ? "" : ": ", error.message);
  if (!error.hint.empty()) spdlog::error("  = help: {}", error.hint);
}

void log_unused_settings(const std::string& file) {
  for (const std::string& line : formats::cluster_file_warnings(file)) spdlog::warn("{}", line);
}

/// Of an encrypted `slurm.listen`. Like the plain one it accepts all networks, unless some are
/// named.
HttpOptions link_options(const formats::ClusterFile& setup, HttpOptions http) {
  if (!setup.slurm) return {};
  http.listen = setup.slurm->encrypted_address();
  http.tls = http.is_link_only = true;
  http.certificate_file = setup.slurm->tls_cert;
  http.key_file = setup.slurm->tls_key;
  if (http.link_networks == HttpOptions{}.link_networks) http.link_networks = {"0.0.0.0/0", "::/0"};
  return http;
}

/// The event loop of nexad, with its transports and periodic work.
class Service {
 public:
  explicit Service(DaemonOptions options) : options_(std::move(options)) {}

  Result<void> run() {
    auto signals = Signals::catch_all();
    if (!signals) return signals.error();
    auto created = base::Poller::create();
    if (!created) return created.error();
    base::Poller& poller = poller_.emplace(std::move(*created));
    if (auto led = become_leader(*signals); !led) return was_signalled_ ? Result<void>() : led;
    base::Diagnostics diagnostics;
    const auto setup = formats::read_cluster_text(options_.cluster, diagnostics);
    if (!setup) return setup.error();
    auto daemon = Daemon::open(
        {.state = options_.state,
         .setup = *setup,
         .setup_file = options_.cluster,
         .program = options_.program,
         .version = std::string(core::build_version()),
         .is_private = options_.for_one,
         .replace_lost_keys = options_.replace_lost_keys,
         .storage = storage_ ? &*storage_ : &base::posix_storage(),
         .is_successor = lease_ && lease_->term() > 1,
         .serve_user = [this](base::FileDescriptor connection,
                              std::uint32_t user) { relays_->start(std::move(connection), user); }},
        poller);
    if (!daemon) return daemon.error();
    daemon_ = std::move(*daemon);
    auto workers = base::Workers::create(poller, worker_threads);
    if (!workers) return workers.error();
    workers_ = std::move(*workers);
    screener_ = std::make_unique<Screener>(events(), daemon_->backends(), daemon_->tasks().cache(),
                                           *workers_);
    load_named_controls();
    retention_.emplace(events(), *workers_);
    expiry_.emplace(events());
    // A thread of its own, because a migration keeps it busy for long.
    auto packing = base::Workers::create(poller, 1);
    if (!packing) return packing.error();
    packing_ = std::move(*packing);
    packer_.emplace(events(), *packing_);
    scrubber_.emplace(events(), *packing_, [this] { api_->lists().rebuild(); });
    // Threads of their own, so that a large gather delays no download.
    auto staging = base::Workers::create(poller, 2);
    if (!staging) return staging.error();
    stager_.emplace(events(), std::move(*staging));
    billing_.emplace(events(), poller);
    watcher_.emplace(events(), poller);
    if (auto opened = open_transports(poller); !opened) return opened;
    const auto added = poller.add(signals->descriptor(), [&](const base::Poller::Happened&) {
      for (int number = signals->take(); number != 0; number = signals->take()) on_signal(number);
    });
    if (!added) return added;
    greet();
    const Result<void> done = loop(poller);
    tell_service_manager("STOPPING=1");
    relays_.reset();
    server_.reset();
    gateways_.clear();
    api_.reset();
    workers_.reset();
    packing_.reset();
    screener_.reset();
    retention_.reset();
    stager_.reset();
    billing_.reset();
    watcher_.reset();
    if (done) events().snapshot_before_stop();
    daemon_.reset();
    return done;
  }

 private:
  EventSink& events() { return daemon_->events(); }

  /// Once a standby has used a state directory, every nexad needs its lease.
  Result<void> become_leader(const Signals& signals) {
    // Otherwise a host that has failed to mount the directory would found a second cluster.
    if (options_.standby && ::access((options_.state + "/facts.jsonl").c_str(), F_OK) != 0) {
      return core::make_error(
          core::ErrorCode::not_found, "'" + options_.state + "' holds no cluster to stand by for",
          "mount the shared directory; for a new cluster, start nexad once without --standby");
    }
    const auto state = StateFolder::open(options_.state);
    if (!state) return state.error();
    if (!options_.standby && ::access(state->leases().c_str(), F_OK) != 0) return {};
    std::string known_leader;
    Result<void> ready;
    auto lease = Lease::acquire(*state, [&](const std::string& leader) {
      if (!leader.empty() && !options_.standby) return false;
      if (std::exchange(known_leader, leader) != leader && !leader.empty()) {
        ready = check_standby(options_, *state);
        if (!ready) return false;
        spdlog::info("standing by; nexad is running on {}", leader);
        tell_service_manager("READY=1\nSTATUS=standby of " + leader);
      }
      constexpr int between_looks_ms = 200;
      pollfd polled{signals.descriptor(), POLLIN, 0};
      ::poll(&polled, 1, between_looks_ms);
      const int number = signals.take();
      if (const auto fit = number == SIGHUP ? check_standby(options_, *state) : ready; !fit) {
        log_error(fit.error());
        spdlog::error("this standby cannot take over until that is corrected");
      }
      was_signalled_ = number != 0 && number != SIGHUP;
      return !was_signalled_;
    });
    if (!lease) return ready ? lease.error() : ready;
    lease_ = std::move(*lease);
    const auto check = [this] {
      lease_->check();
      return Result<void>();
    };
    storage_.emplace(base::posix_storage(), check, lease_->term() > 1);
    spdlog::info("leading in term {}", lease_->term());
    tell_service_manager("STATUS=leader");
    return {};
  }

  Result<void> open_transports(base::Poller& poller) {
    auto api = Api::create(poller, daemon_->api_parts(), *workers_,
                           {options_.database, options_.rebuild_database});
    if (!api) return api.error();
    api_ = std::move(*api);
    api_->billing = &*billing_;
    api_->reload = [this] { reload(); };
    for (const HttpOptions& http :
         {link_options(events().cluster().setup(), options_.http), options_.http}) {
      if (http.listen.empty()) continue;
      auto gateway = HttpGateway::open(http, options_.program, poller, events(), *api_);
      if (!gateway) return gateway.error();
      gateways_.push_back(std::move(*gateway));
    }
    auto server =
        Server::open({.socket = options_.socket, .open_to_all = !options_.for_one}, poller, *api_);
    if (!server) return server.error();
    server_ = std::move(*server);
    relays_ = std::make_unique<Relays>(options_.program, poller, *server_);
    return {};
  }

  void greet() {
    spdlog::info("cluster {}: {} nodes, {} jobs, state {}, socket {}",
                 events().cluster().setup().name, events().cluster().nodes().size(),
                 events().cluster().job_ids().count(), options_.state, options_.socket);
    tell_service_manager("READY=1");
  }

  void on_signal(int number) {
    if (number == SIGHUP) {
      reload();
      load_named_controls();
    } else {
      was_signalled_ = true;
      api_->ask_to_stop();
    }
  }

  void reload() {
    base::Diagnostics diagnostics;
    const auto setup = formats::read_cluster_text(options_.cluster, diagnostics);
    if (setup && *setup == events().cluster().setup_text()) return;
    const auto next = setup ? formats::decode_cluster(*setup, options_.cluster,
                                                      tier::default_catalog(), diagnostics)
                            : setup.error();
    if (!next) {
      const std::string text = diagnostics.to_text();
      for (const std::string_view line : core::split(text, '\n')) {
        if (!line.empty()) spdlog::error("{}", line);
      }
      return spdlog::error("reload failed; keeping the current configuration");
    }
    auto done = check_setup_change(events().cluster(), *next);
    if (done) done = check_open_jobs(events().cluster(), *next);
    if (done) done = daemon_->change_setup(*setup);
    if (!done) {
      log_error(done.error());
      return spdlog::error("reload failed; keeping the current configuration");
    }
    log_unused_settings(options_.cluster);
    spdlog::info("reloaded the cluster file: {} nodes, policy {}",
                 events().cluster().nodes().size(), events().cluster().setup().policy.text);
  }

  /// After an error the control jobs stay as they were.
  void load_named_controls() {
    base::Diagnostics diagnostics;
    auto named =
        formats::load_controls(events().cluster().setup().controls, options_.cluster, diagnostics);
    if (named) return screener_->use(std::move(*named));
    spdlog::error("cannot read the control jobs\n{}", diagnostics.to_text());
  }

  /// Without this, a node that lies in each `nexa run` would never get to fail a control job.
  Result<void> finish_controls(base::Poller& poller) {
    const core::Time end = events().now() + time_for_controls;
    while (!was_signalled_ && screener_->is_busy()) {
      const core::Duration left = end - events().now();
      if (left <= core::Duration{}) break;
      const auto waited = poller.wait(std::min(left, daemon_->until_next_event().value_or(left)));
      if (!waited) return waited;
      if (auto done = settle(); !done) return done;
    }
    return {};
  }

  Result<void> loop(base::Poller& poller) {
    events().watch().begin_serving();
    screener_->advance();
    while (!api_->is_asked_to_stop()) {
      stager_->advance();
      std::optional<core::Duration> timeout = daemon_->until_next_event();
      const auto shorten = [&timeout](std::optional<core::Duration> next) {
        if (next) timeout = std::min(*next, timeout.value_or(*next));
      };
      for (const auto next : {retention_->until_next_event(), expiry_->until_next_event(),
                              packer_->until_next_event(), scrubber_->until_next_event(),
                              screener_->until_next_event(), billing_->until_next_event(),
                              watcher_->until_next_event(), api_->lists().until_next_event()}) {
        shorten(next);
      }
      for (const auto& gateway : gateways_) shorten(gateway->until_next_event());
      const auto before_handlers = [this] {
        if (lease_) lease_->check();
        events().watch().look();
        events().damage().unreadable_record.reset();
      };
      if (auto waited = poller.wait(timeout, before_handlers); !waited) return waited;
      retention_->advance();
      expiry_->advance();
      packer_->advance();
      scrubber_->advance();
      billing_->advance();
      watcher_->advance();
      if (auto done = settle(); !done) return done;
    }
    if (auto done = settle(); !done) return done;
    if (options_.for_one) {
      if (auto done = finish_controls(poller); !done) return done;
    }
    return events().commit_ledger();
  }

  /// Persists the events, runs their side effects, and only then sends responses.
  Result<void> settle() {
    daemon_->advance();
    if (auto done = events().commit(); !done) return done;
    if (auto done = events().commit_ledger_if_due(); !done) return done;
    screener_->advance();
    if (auto done = events().commit(); !done) return done;
    flush();
    if (auto done = events().snapshot_if_due(); !done) return done;
    flush();
    api_->lists().advance();
    return {};
  }

  void flush() {
    server_->flush();
    for (const auto& gateway : gateways_) gateway->flush();
  }

  DaemonOptions options_;
  bool was_signalled_ = false;
  // In the order in which they depend on each other, also when `run` fails halfway.
  std::optional<base::Poller> poller_;
  std::unique_ptr<Lease> lease_;
  std::optional<FencedStorage> storage_;
  std::unique_ptr<Daemon> daemon_;
  std::unique_ptr<Screener> screener_;
  std::optional<RetentionSweeper> retention_;
  std::optional<RecordExpiry> expiry_;
  std::optional<JobPacker> packer_;
  std::optional<Scrubber> scrubber_;
  std::optional<InputStager> stager_;
  std::optional<SlurmBilling> billing_;
  std::optional<JobWatcher> watcher_;
  std::unique_ptr<base::Workers> workers_;
  std::unique_ptr<base::Workers> packing_;
  std::unique_ptr<Api> api_;
  std::vector<std::unique_ptr<HttpGateway>> gateways_;  ///< of the API, and of the node link
  std::unique_ptr<Server> server_;
  std::unique_ptr<Relays> relays_;  ///< of users of other machines
};

}  // namespace

std::string faults_of_cluster_file(const std::string& path, const std::string& state) {
  if (!base::check_readable(path)) return {};
  base::Diagnostics diagnostics;
  const auto cluster = formats::load_cluster(path, tier::default_catalog(), diagnostics);
  // The copy that `nexa run` keeps in the state directory has no job files beside it.
  const bool is_copy = path == state + "/cluster.yaml";
  if (cluster && !is_copy) {
    static_cast<void>(formats::load_controls(cluster->controls, path, diagnostics).has_value());
  }
  return diagnostics.to_text();
}

Result<void> run_daemon(const DaemonOptions& options) {
  for (const std::string& warning : base::protect_secrets()) spdlog::warn("{}", warning);
  if (!options.for_one) log_unused_settings(options.cluster);  // `nexa run` prints them itself
  if (options.for_one) {
    if (auto watched = stop_when_unused(options.state); !watched) return watched;
  }
  return Service(options).run();
}

}  // namespace nexa::daemon
