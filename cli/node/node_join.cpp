#include "cli/node/node_join.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/crypto/key_file.hpp"
#include "base/os/atomic_file.hpp"
#include "base/os/posix_file.hpp"
#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "base/yaml/codec.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/doctor/doctor_plugin.hpp"
#include "cli/ledger/signing.hpp"
#include "cli/node/node_join_registration.hpp"
#include "cli/node/node_measure.hpp"
#include "formats/config/node_link_file.hpp"
#include "protocol/key_names.hpp"

namespace nexa::cli {
namespace {

namespace fs = std::filesystem;
using core::ErrorCode;
using core::make_error;
using core::Result;

struct JoinArguments {
  std::string cluster;
  std::string nexad;
  std::string settings = "/etc/nexapod/node.yaml";
  std::string key;
  std::string fingerprint;
  std::string price = "1";
  std::string stake = "0";
  NodeClaims claims;
  MeasureOptions measure;
};

/// The settings of the node, and their text where they have still to be written.
struct Settings {
  formats::NodeLinkFile link;
  std::string text;
};

Result<formats::NodeLinkFile> decode_settings(const std::string& text, const std::string& node) {
  base::Diagnostics diagnostics;
  auto link = formats::decode_node_link(std::make_shared<base::Source>("settings", text), node,
                                        diagnostics);
  if (link) return link;
  core::Error error = link.error();
  error.where = {};  // it is of the command line
  return error;
}

/// Those that the arguments ask for; `nexad` is where it is known to be if they do not say so.
Result<Settings> wanted_settings(const JoinArguments& arguments, const std::string& node,
                                 const std::string& nexad) {
  Settings wanted;
  wanted.text = fmt::format("# How this node reaches nexad.\nnexad: {}\n",
                            base::quoted_text(arguments.nexad.empty() ? nexad : arguments.nexad));
  if (!arguments.key.empty())
    wanted.text += fmt::format("key: {}\n", base::quoted_text(arguments.key));
  if (!arguments.fingerprint.empty())
    wanted.text += fmt::format("fingerprint: {}\n", base::quoted_text(arguments.fingerprint));
  auto link = decode_settings(wanted.text, node);
  if (!link) return link.error();
  wanted.link = std::move(*link);
  return wanted;
}

/// Settings that are there stay as they are, and must not say anything else than the arguments.
Result<Settings> settle(const JoinArguments& arguments, const std::string& node) {
  const std::string& file = arguments.settings;
  if (::access(file.c_str(), F_OK) != 0) {
    if (!arguments.nexad.empty()) return wanted_settings(arguments, node, "");
    return make_error(
        ErrorCode::invalid_argument,
        "'" + file + "' does not exist, so the address of nexad is unknown",
        "specify --nexad https://HOST:PORT, or HOST:PORT as in 'slurm.listen' of the cluster file");
  }
  base::Diagnostics diagnostics;
  auto known = formats::load_node_link(file, node, diagnostics);
  if (!known) return known.error();
  const auto wanted = wanted_settings(arguments, node, known->nexad);
  if (!wanted) return wanted.error();
  const auto conflict = [&file](const char* what, const std::string& there, const char* option) {
    return make_error(ErrorCode::conflict,
                      fmt::format("'{}' already sets {}: {}", file, what, there),
                      fmt::format("edit that file, or omit {}", option));
  };
  if (wanted->link.nexad != known->nexad) return conflict("nexad", known->nexad, "--nexad");
  if (!arguments.key.empty() && wanted->link.key != known->key) {
    return conflict("key", known->key, "--key");
  }
  return Settings{.link = std::move(*known), .text = ""};
}

/// The key that is there; nothing where there is none.
Result<std::optional<base::NoteSigner>> known_key(const std::string& file, const std::string& name,
                                                  const GlobalOptions& options) {
  auto key = load_document_signer(file, options);
  if (!key && key.error().code == ErrorCode::not_found) return std::optional<base::NoteSigner>();
  if (!key) return key.error();
  if (key->key().name() == name) return std::optional(std::move(*key));
  return make_error(
      ErrorCode::conflict,
      fmt::format("the key in '{}' belongs to '{}', not to '{}'", file, key->key().name(), name),
      "keys are never overwritten: move the file away if the node's identity has changed");
}

void tell_made(const std::string& file, const GlobalOptions& options) {
  if (!options.quiet) base::print_note("note", "created " + file);
}

/// Makes what is missing, and gives the public key.
Result<std::string> make_files(const JoinArguments& arguments, const std::string& node,
                               const GlobalOptions& options) {
  const auto settings = settle(arguments, node);
  if (!settings) return settings.error();
  const std::string& key_file = settings->link.key;
  const std::string name = protocol::node_name(arguments.cluster, node);
  auto key = known_key(key_file, name, options);
  if (!key) return key.error();
  // Root alone may change what is made, and everybody may read the settings.
  ::umask(S_IWGRP | S_IWOTH);
  if (!*key) {
    if (auto made = base::make_folder_of(key_file); !made) return made.error();
    key->emplace(name, base::NoteAlgorithm::ed25519, base::SigningKey::generate());
    warn_if_not_locked(**key, options);
    if (auto made = base::write_key_file(key_file, **key); !made) return made.error();
    tell_made(key_file, options);
  }
  if (!settings->text.empty()) {
    if (auto made = base::make_folder_of(arguments.settings); !made) return made.error();
    auto written = base::write_file(arguments.settings, settings->text);
    if (!written) return written.error();
    tell_made(arguments.settings, options);
  }
  return (*key)->key().to_text();
}

std::string join_text(const NodeRegistration& node, const std::string& key,
                      const std::string& plugstack) {
  return fmt::format(
      "# {}: {}\n\n"
      "# Add to nexad's cluster file, under 'nodes:'\n"
      "{}\n"
      "# Add to the same file, under 'keys:' in 'slurm:'\n"
      "    - {}\n\n"
      "# Add to slurm.conf on all machines{}\n"
      "{}\n\n"
      "# Or, for a dynamic node, run this on the node instead\n"
      "{}\n\n"
      "# Add to plugstack.conf, next to slurm.conf, on the node\n"
      "{}\n",
      node.name, node.reason, entry_text(node.entry), key,
      node.has_gpus ? "; GPUs also need GresTypes=gpu and a gres.conf" : "", node.slurm_conf,
      node.dynamic_slurmd, plugstack);
}

Answered join_document(const NodeRegistration& node, const std::string& key,
                       const std::string& plugstack) {
  return {{"schema", "nexa.node_join/1"},
          {"node", node.name},
          {"tier", node.tier},
          {"tier_reason", node.reason},
          {"entry", node.entry},
          {"key", key},
          {"slurm_conf", node.slurm_conf},
          {"slurmd", node.dynamic_slurmd},
          {"plugstack", plugstack}};
}

/// The name of a cluster has parts, such as example.org/lab.
bool is_cluster_name(const std::string& name) {
  std::size_t begin = 0;
  while (true) {
    const std::size_t end = std::min(name.find('/', begin), name.size());
    if (!base::is_name(std::string_view(name).substr(begin, end - begin))) return false;
    if (end == name.size()) return true;
    begin = end + 1;
  }
}

Result<NodeRegistration> measure(JoinArguments& arguments, const tier::Catalog& catalog) {
  if (!is_cluster_name(arguments.cluster)) {
    return make_error(ErrorCode::invalid_argument,
                      "'" + arguments.cluster + "' is not a valid cluster name",
                      "use the value of 'name' in the cluster file, such as example.org/lab");
  }
  const auto price = base::parse_credits(arguments.price);
  if (!price) return price.error();
  const auto stake = base::parse_credits(arguments.stake);
  if (!stake) return stake.error();
  arguments.claims.price = *price;
  arguments.claims.stake = *stake;
  const auto profile = measure_this_machine(arguments.measure);
  if (!profile) return profile.error();
  warn_of_unknown_gpus(*profile, catalog);
  return register_node(arguments.claims, *profile, catalog);
}

int join_node(JoinArguments arguments, CommandContext& context) {
  const GlobalOptions& options = context.options;
  const auto catalog = load_catalog(arguments.measure, context);
  if (!catalog) return context.exit_code;
  const auto node = measure(arguments, *catalog);
  if (!node) return report_error(node.error(), options);
  const auto key = make_files(arguments, node->name, options);
  if (!key) return report_error(key.error(), options);
  const std::string plugstack = plugstack_line(fs::absolute(arguments.settings).string());
  base::print(options.json ? document_text(join_document(*node, *key, plugstack))
                           : join_text(*node, *key, plugstack));
  return exit_done;
}

}  // namespace

void add_node_join_command(CLI::App& node, CommandContext& context) {
  const auto given = std::make_shared<JoinArguments>();
  CLI::App* join = add_command(
      node, "join", "Register this Slurm node with nexapod",
      "Run as root on the node. Creates its key and settings if missing, and prints the lines\n"
      "to add to the cluster file and Slurm's configuration. Running it again changes nothing.\n\n"
      "Examples:\n"
      "  nexa node join --cluster example.org/lab --owner physics --nexad head:7310\n"
      "  nexa node join --cluster example.org/lab --owner physics --json");
  const auto add = [join](const char* name, std::string& value, const char* doc, const char* type) {
    return join->add_option(name, value, doc)->type_name(type);
  };
  add("--cluster", given->cluster, "Cluster name ('name' in nexad's cluster file)", "NAME")
      ->required();
  add("--owner", given->claims.owner, "Owner of the node", "NAME")->required();
  add("--nexad", given->nexad, "nexad's address for nodes (required the first time)", "ADDRESS");
  add("--fingerprint", given->fingerprint, "Of nexad's certificate, for an https:// address",
      "PIN");
  add("--name", given->claims.name, "Slurm node name (default: host name)", "NAME");
  add("--site", given->claims.site, "Site of the node", "NAME")->capture_default_str();
  add("--rack", given->claims.rack, "Rack of the node", "NAME");
  add("--tier", given->claims.tier, "Tier (default: as measured)", "NAME");
  add("--price", given->price, "Credits per core hour", "AMOUNT")->capture_default_str();
  add("--stake", given->stake, "Credits that are slashed on a confirmed fault", "AMOUNT")
      ->capture_default_str();
  add("--config", given->settings, "Node settings file", "FILE")->capture_default_str();
  add("--key", given->key, "Private key file (default: /etc/nexapod/node.key)", "FILE");
  add_measure_options(*join, given->measure);
  join->callback([given, &context] { context.exit_code = join_node(*given, context); });
}

}  // namespace nexa::cli
