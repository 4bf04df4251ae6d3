#include "cli/node/cluster_init.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>

#include <CLI/CLI.hpp>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <cerrno>
#include <cstdlib>
#include "base/crypto/sack.hpp"
#include "base/crypto/secrets.hpp"
#include "base/net/tls.hpp"
#include "base/os/atomic_file.hpp"
#include "base/os/run_program.hpp"
#include "base/os/slurm_command.hpp"
#include "base/text/slurm_config.hpp"
#include "base/text/words.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/slurm_nodes.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/doctor/doctor_plugin.hpp"
#include "cli/node/cluster_health.hpp"
#include "cli/node/cluster_update.hpp"
#include "cli/node/slurm_inventory.hpp"
#include "formats/config/cluster_file.hpp"
#include "formats/config/node_link_file.hpp"
#include "formats/config/tier_file.hpp"

namespace nexa::cli {

namespace {

namespace fs = std::filesystem;
using core::Result;

constexpr const char* system_config_folder = "/etc/nexapod";
constexpr const char* unit_drop_in = "/etc/systemd/system/nexad.service.d/slurm.conf";
constexpr const char* unit_drop_in_text = R"(# Slurm lets only root submit jobs for other users.
[Unit]
After=munge.service slurmctld.service

[Service]
User=root
Group=root
CapabilityBoundingSet=CAP_CHOWN CAP_KILL CAP_SETGID CAP_SETUID CAP_SYS_ADMIN
# systemd 255 and later would drop it.
AmbientCapabilities=CAP_SETUID
)";

struct InitArguments {
  std::string folder = system_config_folder;
  std::string name;
  std::string owner;
  std::string address;
  std::string spool = "/var/spool/nexapod";
  bool is_plain = false;
  bool has_built_in_tiers = false;
};

/// Paths and contents. The cluster file comes first.
using InitFiles = std::vector<std::pair<std::string, std::string>>;

Result<std::string> read_from_slurm(std::vector<std::string> words) {
  auto output = base::run_slurm_command(std::move(words));
  if (output) return output;
  return core::make_error(output.error().code, output.error().message,
                          "run this on a machine of the Slurm cluster, while slurmctld is up");
}

/// `head(10.0.0.1)` gives the address, `head` the name.
std::string controller_address(const std::string& config) {
  const std::string host = base::slurm_setting(config, "SlurmctldHost[0]");
  const std::size_t open = host.find('(');
  return open == std::string::npos ? host : host.substr(open + 1, host.find(')') - open - 1);
}

/// Nodes pin its key, so the names in the certificate do not matter.
Result<base::TlsIdentity> new_link_identity() {
  std::string directory = fs::temp_directory_path() / "nexa-init-XXXXXX";
  if (::mkdtemp(directory.data()) == nullptr) return base::system_error("create", directory, errno);
  const auto made = base::create_tls_identity(directory + "/crt", directory + "/key", {"nexad"});
  auto identity =
      made ? base::load_tls_identity(directory + "/crt", directory + "/key") : made.error();
  std::error_code ignored;
  fs::remove_all(directory, ignored);
  return identity;
}

/// What `nexad` is in node.yaml: all addresses, with or without a scheme.
std::string link_addresses(const std::string& given, bool is_plain) {
  std::vector<std::string> addresses;
  for (std::string_view address : core::split(given, ',')) {
    if (address.starts_with("https://")) address.remove_prefix(address.find("//") + 2);
    addresses.push_back((is_plain ? "" : "https://") + std::string(address));
  }
  return fmt::format("{}", fmt::join(addresses, ","));
}

/// The line that all three files need for Slurm's authentication; empty for MUNGE's defaults.
Result<std::string> authentication_line(const std::string& config) {
  if (base::slurm_setting(config, "AuthType") == "auth/slurm") {
    const auto token = base::Sack().encode("nexa cluster init");
    if (!token) return token.error();
    return std::string("auth: slurm\n");
  }
  constexpr std::string_view key = "socket=";
  const std::string info = base::slurm_setting(config, "AuthInfo");
  std::string socket;
  for (const std::string_view item : core::split(info, ',')) {
    if (item.starts_with(key)) socket = item.substr(key.size());
  }
  const auto credential = base::Munge(socket).encode("nexa cluster init");
  if (!credential) return credential.error();
  return socket.empty() ? "" : fmt::format("munge_socket: \"{}\"\n", socket);
}

Result<InitFiles> files_for_cluster(const InitArguments& given, const std::string& config) {
  const auto sinfo = list_slurm_nodes();
  if (!sinfo) return sinfo.error();
  const std::string slurm_name = base::slurm_setting(config, "ClusterName");
  const auto nodes = node_entries(*sinfo, given.owner.empty() ? slurm_name : given.owner,
                                  !given.has_built_in_tiers);
  if (!nodes) return nodes.error();
  const auto auth = authentication_line(config);
  if (!auth) return auth.error();
  const std::string address = link_addresses(
      given.address.empty() ? controller_address(config) + ":7310" : given.address, given.is_plain);
  const auto tls = given.is_plain ? base::TlsIdentity{} : new_link_identity();
  if (!tls) return tls.error();
  const std::string gateway = installation_prefix() + "/bin/nexa-slurm";
  const std::string cluster = fmt::format(
      "# 'nexa schema cluster' lists all keys. After a change: systemctl reload nexad\n"
      "name: \"{}\"\nnodes:\n{}"
      "credits:\n  price: \"{}\"  # verified jobs are free\n"
      "screening:\n  share: 0.001\n  period: 1d\n"
      "slurm:\n  listen: \"{}0.0.0.0:{}\"\n{}  enrol: true\n{}{}",
      given.name.empty() ? "nexapod/" + slurm_name : given.name, *nodes, formats::free_price,
      given.is_plain ? "" : "https://", address.substr(address.rfind(':') + 1),
      given.is_plain ? ""
                     : fmt::format("  tls_cert: \"{0}/link.crt\"\n  tls_key: \"{0}/link.key\"\n",
                                   given.folder),
      base::is_program(gateway) ? fmt::format("  gateway: \"{}\"\n", gateway) : "",
      auth->empty() ? "" : "  " + *auth);
  const std::string client = fmt::format(
      "nexad: \"{}\"\n{}{}", address,
      given.is_plain ? "" : fmt::format("fingerprint: \"{}\"\n", tls->fingerprint), *auth);
  const std::string node =
      fmt::format("{0}enrol: true\nkey: \"{1}/%n.key\"\nspool: \"{1}/%n\"\n", client, given.spool);
  InitFiles files{{given.folder + "/cluster.yaml", cluster},
                  {given.folder + "/node.yaml", node},
                  {given.folder + "/client.yaml", client}};
  if (!given.is_plain) {
    files.emplace_back(given.folder + "/link.crt", tls->certificates);
    files.emplace_back(given.folder + "/link.key", tls->key);
  }
  if (given.folder == system_config_folder && fs::exists("/etc/systemd/system") &&
      !fs::exists(unit_drop_in)) {
    files.emplace_back(unit_drop_in, unit_drop_in_text);
  }
  return files;
}

Result<void> write_new_files(const InitFiles& files) {
  std::error_code ignored;  // writing reports it
  for (const auto& [path, text] : files) {
    if (!fs::exists(path, ignored)) continue;
    return core::make_error(core::ErrorCode::conflict, "'" + path + "' already exists",
                            "use --dir to write new files elsewhere, and compare them");
  }
  ::umask(0022);  // the commands of all users read client.yaml
  for (const auto& [path, text] : files) {
    fs::create_directories(fs::path(path).parent_path(), ignored);
    auto written = path.ends_with(".key") ? base::write_private_file(path, text)
                                          : base::write_file(path, text);
    if (!written) return written;
  }
  return {};
}

void print_next_steps(const InitArguments& given, const InitFiles& files, const std::string& config,
                      std::size_t nodes, const GlobalOptions& options) {
  std::string plugstack = base::slurm_setting(config, "PlugStackConfig");
  if (plugstack.empty()) {
    plugstack =
        fs::path(base::slurm_setting(config, "SLURM_CONF")).replace_filename("plugstack.conf");
  }
  const std::string line = plugstack_line(given.folder + "/node.yaml") + " options=on";
  std::vector<std::string> paths;
  for (const auto& [path, text] : files) paths.push_back(path);
  if (options.json) {
    const Answered answer{
        {"nodes", nodes}, {"files", paths}, {"plugstack_file", plugstack}, {"plugstack", line}};
    return base::print(document_text(document_of("nexa.cluster_init/1", answer)));
  }
  base::print(
      fmt::format("Found {} in Slurm, and wrote:\n  {}\n\n"
                  "1. Add this line to {}:\n     {}\n"
                  "2. Copy that file, node.yaml and client.yaml to all compute and login nodes.\n"
                  "3. scontrol reconfigure\n"
                  "4. systemctl enable --now nexad\n\n"
                  "Then verify a job with: sbatch --nexa-redundancy=2 job.sh\n",
                  base::counted(nodes, "node"), fmt::join(paths, "\n  "), plugstack, line));
}

int init_cluster(InitArguments given, const GlobalOptions& options) {
  given.folder = fs::absolute(given.folder).lexically_normal();
  if (given.folder.size() > 1 && given.folder.ends_with('/')) given.folder.pop_back();
  const auto config = read_from_slurm({"scontrol", "show", "config"});
  if (!config) return report_error(config.error(), options);
  const auto files = files_for_cluster(given, *config);
  if (!files) return report_error(files.error(), options);
  base::Diagnostics diagnostics;
  const auto& [path, text] = files->front();
  const auto cluster = formats::decode_cluster({text}, path, tier::default_catalog(), diagnostics);
  const auto link = std::make_shared<const base::Source>((*files)[1].first, (*files)[1].second);
  if (!cluster || !formats::decode_node_link(link, "node", diagnostics))
    return report_errors(diagnostics, options);
  if (auto written = write_new_files(*files); !written)
    return report_error(written.error(), options);
  if (!options.json && cluster->keys.contains("tiers")) {
    base::print(fmt::format("Proposed these tiers, lowest first: {}\n",
                            fmt::join(formats::tier_names(cluster->catalog), ", ")));
  }
  print_next_steps(given, *files, *config, cluster->nodes.size(), options);
  return exit_done;
}

}  // namespace

void add_cluster_commands(CLI::App& root, CommandContext& context) {
  CLI::App* cluster =
      add_command(root, "cluster", "Set up nexapod on Slurm, and show nexad's health",
                  "Examples:\n  nexa cluster init\n  nexa cluster health");
  cluster->require_subcommand(1);
  CLI::App* init = add_command(
      *cluster, "init", "Write the configuration from Slurm's nodes",
      "Run this as root on the machine of slurmctld. It replaces no file, changes nothing in\n"
      "Slurm, and prints the remaining steps.\n\n"
      "Examples:\n"
      "  nexa cluster init\n"
      "  nexa cluster init --nexad head.example.org:7310 --owner physics");
  const auto given = std::make_shared<InitArguments>();
  init->add_option("-o,--dir,--out,--output", given->folder,
                   "Directory for the files (default: /etc/nexapod)")
      ->type_name("DIR");
  init->add_option("--name", given->name, "Name of the cluster (default: nexapod/ClusterName)")
      ->type_name("NAME");
  init->add_option("--owner", given->owner, "Owner of the nodes (default: ClusterName)")
      ->type_name("NAME");
  init->add_option("--nexad", given->address,
                   "Address of nexad, and of any standby (default: SlurmctldHost:7310)")
      ->type_name("HOST:PORT");
  init->add_flag("--built-in-tiers", given->has_built_in_tiers,
                 "Do not propose a tier for each kind of node");
  init->add_flag("--plain", given->is_plain, "Do not encrypt the link between nodes and nexad");
  init->add_option("--spool", given->spool,
                   "Local directory on nodes (default: /var/spool/nexapod)")
      ->type_name("DIR");
  init->callback([given, &context] { context.exit_code = init_cluster(*given, context.options); });
  add_cluster_update_command(*cluster, context);
  add_cluster_health_commands(*cluster, context);
}

}  // namespace nexa::cli
