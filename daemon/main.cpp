#include <malloc.h>
#include <CLI/CLI.hpp>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/sql/database.hpp"
#include "base/text/man_page.hpp"
#include "base/text/plain_text.hpp"
#include "core/build_info.hpp"
#include "daemon/child_main.hpp"
#include "daemon/http/http_front.hpp"
#include "daemon/log_format.hpp"
#include "daemon/service.hpp"
#include "daemon/store/restore.hpp"
#include "daemon/store/state_check.hpp"
#include "worker/checks/observer.hpp"
#include "worker/fork_server.hpp"
#include "worker/node_replica.hpp"

namespace {

using nexa::daemon::DaemonOptions;

// As `nexa` has them; docs and unit files rely on the numbers.
constexpr int exit_failed = 1;
constexpr int exit_usage = 2;
constexpr int exit_internal = 70;

std::string version_text() {
  return "nexad " + std::string(nexa::core::build_version()) + " (commit " +
         std::string(nexa::core::build_commit()) + ", " +
         std::string(nexa::core::build_compiler()) + ")";
}

void print_error(const nexa::core::Error& error) {
  std::string text = error.where.file.empty() ? "nexad" : error.where.file;
  if (error.where.line > 0) text += ':' + std::to_string(error.where.line);
  if (error.where.column > 0) text += ':' + std::to_string(error.where.column);
  text = nexa::base::plain_line(text + ": error: " + error.message) + '\n';
  if (!error.hint.empty()) text += "     = help: " + nexa::base::plain_lines(error.hint) + '\n';
  std::fputs(text.c_str(), stderr);
}

int exit_code_of(const nexa::core::Error& error) {
  return error.code == nexa::core::ErrorCode::invalid_argument ||
                 error.code == nexa::core::ErrorCode::unsupported ||
                 error.code == nexa::core::ErrorCode::not_found
             ? exit_usage
             : exit_failed;
}

}  // namespace

namespace {

int run_check(const std::string& state) {
  const nexa::daemon::StateReport report = nexa::daemon::check_state(state);
  for (const std::string& line : report.checked) std::printf("%s\n", line.c_str());
  for (const std::string& what : report.unknown)
    std::printf("unknown, for lack of checksums: %s\n", what.c_str());
  std::fflush(stdout);
  for (const nexa::core::Error& damage : report.damage) print_error(damage);
  if (!report.damage.empty()) return exit_failed;
  std::puts(report.unknown.empty() ? "no damage found" : "no damage found in the rest");
  return 0;
}

int run_restore(const std::string& backup, const std::string& state) {
  const auto review = nexa::daemon::restore_backup(backup, state);
  if (!review) {
    print_error(review.error());
    return exit_code_of(review.error());
  }
  const int status = run_check(state);
  for (const std::string& line : *review) std::puts(nexa::base::plain_line(line).c_str());
  std::printf("Restored %s. %s\n", state.c_str(),
              status == 0 ? "Start nexad now." : "Repair the damage above before you start nexad.");
  return status;
}

int print_manual(const CLI::App& app) {
  const std::string page =
      nexa::base::command_man_page(nexa::base::describe_command(app, "nexad"), 8,
                                   nexa::core::build_version(), "nexa(1), nexapod-cluster(5)");
  return std::fputs(page.c_str(), stdout) < 0 ? exit_failed : 0;
}

void add_http_options(CLI::App& app, nexa::daemon::HttpOptions& http) {
  const char* const group = "HTTP API";
  app.add_option("--listen", http.listen, "serve the API; with TLS, except on loopback")
      ->type_name("HOST:PORT")
      ->envname("NEXAD_LISTEN")
      ->group(group);
  app.add_flag("--tls", http.tls, "use TLS on loopback too")->group(group);
  CLI::Option* const certificate = app.add_option("--tls-cert", http.certificate_file,
                                                  "PEM certificate chain (default: self-signed)")
                                       ->type_name("FILE")
                                       ->group(group);
  certificate->needs(app.add_option("--tls-key", http.key_file, "its private key")
                         ->type_name("FILE")
                         ->needs(certificate)
                         ->group(group));
  const auto add_limit = [&](const char* name, std::uint32_t& value, const char* help) {
    app.add_option(name, value, help)
        ->check(CLI::Range(1U, 1'000'000U).description(""))
        ->type_name("N")
        ->capture_default_str()
        ->group(group);
  };
  add_limit("--rate-limit", http.rate_limit, "requests per second of each user and agent");
  add_limit("--max-connections", http.max_connections, "open connections");
  add_limit("--request-timeout", http.timeout_s, "seconds for the head of a request");
  app.add_option("--link-network", http.link_networks,
                 "where Slurm nodes connect from (default: private networks)")
      ->check([](const std::string& text) {
        return nexa::daemon::is_in_network("", text) ? ""
                                                     : "expected a network such as 10.1.0.0/16";
      })
      ->type_name("CIDR")
      ->group(group);
  app.add_option("--private-registry", http.private_registries,
                 "allow image lookups in this private registry")
      ->type_name("HOST:PORT")
      ->group(group);
}

void add_database_options(CLI::App& app, DaemonOptions& options) {
  app.add_option("--database", options.database,
                 "PostgreSQL for lists and statements (default: SQLite)")
      ->type_name("URI")
      ->envname("NEXAD_DATABASE");
  app.add_flag("--rebuild-database", options.rebuild_database,
               "rebuild that database from the state directory");
}

/// The exit status, if nexad was started as one of its own helpers.
std::optional<int> run_helper(int argc, char** argv) {
  if (argc == 2 && argv[1] == nexa::daemon::http_front_mode) return nexa::daemon::HttpFront::run();
  if (argc == 3) {
    const std::string_view mode = argv[1];
    if (mode == nexa::worker::fork_server_mode)
      return nexa::worker::serve_forks(argc, argv, nexa::daemon::run_child);
    if (const auto status = nexa::daemon::run_child(mode, argv[2])) return *status;
  }
  if (argc == 5 && argv[1] == nexa::worker::node_replica_mode) {
    return nexa::worker::run_node_replica(argv[2], argv[3], argv[4]);
  }
  if (argc == 4 && argv[1] == nexa::worker::node_observe_mode) {
    return nexa::worker::checks::run_observer(argv[2], argv[3]);
  }
  if (argc == 4 && argv[1] == nexa::worker::node_deliver_mode) {
    return nexa::worker::run_node_delivery(argv[2], argv[3]);
  }
  return std::nullopt;
}

int run(int argc, char** argv) {
  if (const auto status = run_helper(argc, argv)) return *status;
  CLI::App app(
      "Verifies jobs on a Slurm cluster or on virtual nodes. It runs each as replicas, compares\n"
      "their results, issues a verdict and settles credits. 'nexa' is its client.");
  app.set_version_flag("--version", version_text());
  DaemonOptions options;
  options.state = "/var/lib/nexad";
  options.socket = "/run/nexad/socket";
  options.cluster = "/etc/nexapod/cluster.yaml";
  app.add_option("--state", options.state, "directory for the event log, ledger, keys and results")
      ->type_name("DIR")
      ->capture_default_str();
  app.add_option("--socket", options.socket, "Unix socket for client connections")
      ->type_name("PATH")
      ->capture_default_str();
  app.add_option("--cluster", options.cluster, "cluster file: nodes, validation and credit rules")
      ->type_name("FILE")
      ->capture_default_str();
  app.add_flag("--private", options.for_one,
               "for 'nexa run': serve one user, and exit with the last command");
  bool check = false;
  app.add_flag("--check", check, "verify the state directory without changing it, and exit");
  std::string backup;
  CLI::Option* const restore =
      app.add_option("--restore", backup, "fill the empty state directory from a backup, and exit")
          ->type_name("DIR")
          ->excludes("--check");
  app.add_flag("--standby", options.standby, "wait while another nexad leads, and take over")
      ->excludes("--private");
  app.add_flag("--replace-lost-keys", options.replace_lost_keys,
               "replace missing keys instead of refusing to start");
  add_database_options(app, options);
  add_http_options(app, options.http);
  bool manual = false;
  app.add_flag("--manual", manual)->group("");  // for the build
  app.footer(
      "SIGHUP reloads the cluster file. SIGTERM stops the daemon; running replicas continue.\n\n"
      "Examples:\n"
      "  nexad --cluster configs/local.yaml --state ~/nexad --socket ~/nexad/socket\n"
      "  nexad --check --state ~/nexad\n"
      "  nexa queue --socket ~/nexad/socket");
  CLI11_PARSE(app, argc, argv);
  if (manual) return print_manual(app);
  nexa::daemon::start_log();
  if (check) return run_check(options.state);
  if (*restore) return run_restore(backup, options.state);
  if (!options.database.empty() && !nexa::base::is_postgresql_uri(options.database)) {
    std::fputs("nexad: error: --database takes a URI that starts with postgresql://\n", stderr);
    return exit_usage;
  }
  ::unsetenv("NEXAD_DATABASE");  // NOLINT(concurrency-mt-unsafe): no helper is to see a password
  options.program = std::filesystem::read_symlink("/proc/self/exe").string();
  if (const std::string faults =
          nexa::daemon::faults_of_cluster_file(options.cluster, options.state);
      !faults.empty()) {
    std::fputs(faults.c_str(), stderr);
    return exit_usage;
  }
  const auto done = nexa::daemon::run_daemon(options);
  if (done) return 0;
  print_error(done.error());
  return exit_code_of(done.error());
}

}  // namespace

int main(int argc, char** argv) {
  // With many live jobs the heap is fragmented, and glibc would merge its fast bins again for each
  // large response.
  ::mallopt(M_MXFAST, 0);  // NOLINT(concurrency-mt-unsafe): there is one thread yet
  try {
    return run(argc, argv);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "nexad: internal error: %s\n", error.what());
  } catch (...) {
    std::fputs("nexad: internal error\n", stderr);
  }
  return exit_internal;
}
