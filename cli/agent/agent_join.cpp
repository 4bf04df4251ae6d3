// `nexa agent join` and `nexa agent leave`.

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <utility>

#include "base/crypto/key_file.hpp"
#include "base/crypto/secrets.hpp"
#include "base/os/read_file.hpp"
#include "base/os/run_program.hpp"
#include "base/text/json_record.hpp"
#include "base/text/shell.hpp"
#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "cli/agent/agent_commands.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/machine_nodes.hpp"
#include "cli/node/node_join_registration.hpp"
#include "core/bytes/hex.hpp"
#include "formats/hardware/figures_json.hpp"

namespace nexa::cli {
namespace {

using core::Result;

/// Without a token, with the one that an earlier open enrolment at this address has given.
protocol::ApiServer server_to_join(const worker::AgentHome& home, const std::string& url) {
  protocol::ApiServer server = api_server_at(url);
  const auto earlier = home.load();
  const auto urls = base::parse_server_urls(url);
  if (server.token.empty() && earlier && urls && earlier->server == base::to_text(*urls)) {
    server.token = base::read_file(home.token_file(), 4096).value_or("");
    server.token.erase(server.token.find_last_not_of('\n') + 1);
  }
  return server;
}

/// What is known from an earlier join, or else the defaults.
Result<worker::AgentConfig> config_to_join_with(const worker::AgentHome& home,
                                                const AgentArguments& given,
                                                const std::string& host_name) {
  const auto url = base::parse_server_urls(given.url);
  if (!url) return url.error();
  auto config = home.load();
  if (!config && config.error().code != core::ErrorCode::not_found) return config;
  if (!config) {
    const core::Resources machine = machine_resources();
    config = worker::AgentConfig{};
    config->name = given.name.empty() ? host_name : given.name;
    config->offer.cores = std::max(machine.cores / 2, 1U);
    config->offer.memory_kib = machine.memory_kib >> 11U << 10U;
  }
  if (!given.name.empty() && given.name != config->name) {
    return core::make_error(core::ErrorCode::conflict,
                            fmt::format("'{}' belongs to the agent '{}'", home.path, config->name),
                            "give a second agent its own directory with --state");
  }
  config->server = base::to_text(*url);
  config->fingerprint = protocol::pin_of(server_to_join(home, given.url));
  config->offer.runs_containers =
      !base::find_in_path("podman", base::PathFolders::absolute).empty();
  if (auto applied = apply_agent_limits(given, *config); !applied) return applied.error();
  return config;
}

Result<base::NoteSigner> own_or_new_key(const worker::AgentHome& home, const std::string& name) {
  auto key = base::read_key_file(home.key_file());
  if (key || key.error().code != core::ErrorCode::not_found) return key;
  base::NoteSigner made("agent/" + name, base::NoteAlgorithm::ed25519,
                        base::SigningKey::generate());
  if (auto written = base::write_key_file(home.key_file(), made); !written) return written.error();
  return made;
}

Answered registration_of(worker::AgentConfig& config, const NodeRegistration& measured,
                         bool has_stake) {
  Answered with{{"name", config.name}, {"tier", measured.tier}};
  if (const Answered& gpus = member(measured.entry, "gpus"); gpus.is_object()) {
    with["gpus"] = gpus["count"];
    with["gpu_type"] = gpus["type"];
    with["gpu_memory_mib"] = base::parse_memory_kib(text_in(gpus, "memory")).value_or(0) >> 10U;
  }
  base::JsonRecord(with).object(
      "offer", [&](base::JsonRecord& json) { protocol::offer_fields(json, config.offer); });
  if (!has_stake) with["offer"].erase("stake");  // nexad then takes the least that it allows
  return with;
}

Result<Answered> register_agent(const worker::AgentHome& home, const std::string& url,
                                Answered with) {
  const protocol::ApiServer server = server_to_join(home, url);
  protocol::ApiClient::Authorize anonymous;
  if (server.token.empty()) anonymous = [](std::string_view, const Answered&) { return ""; };
  const auto client = protocol::ApiClient::create(server, anonymous);
  if (!client) return client.error();
  for (bool is_first = true;; is_first = false) {
    const auto key = own_or_new_key(home, text_in(with, "name"));
    if (!key) return key.error();
    with["key"] = core::to_hex(key->key().key().bytes);
    auto joined = (*client)->request(anonymous ? "node.enrol" : "node.register", with, {});
    if (!joined && anonymous && (*client)->status() == 404 && (*client)->error_pointer().empty()) {
      return protocol::ApiClient::create(server).error();  // a nexad up to 0.2.0 needs a token
    }
    if (!joined && anonymous && (*client)->status() == 0 &&
        joined.error().code == core::ErrorCode::refused) {
      return core::make_error(core::ErrorCode::refused,
                              "no token was given, and " + joined.error().message,
                              "pass --token; for open enrolment, " + joined.error().hint);
    }
    if (joined || !is_first || (*client)->error_pointer() != "/key") return joined;
    ::unlink(home.key_file().c_str());  // it was revoked
  }
}

Result<Answered> join_with(const AgentArguments& given, const tier::Catalog& catalog) {
  const auto profile = measure_this_machine(given.measure);
  if (!profile) return profile.error();
  warn_of_unknown_gpus(*profile, catalog);
  NodeClaims claims;
  claims.name = given.name;
  claims.owner = "agent";  // nexad takes the owner from the token
  const auto measured = register_node(claims, *profile, catalog);
  if (!measured) return measured.error();
  const worker::AgentHome home = agent_home(given.state);
  auto config = config_to_join_with(home, given, measured->name);
  if (!config) return config.error();
  Result<void> done = base::make_folder_of(home.path);
  if (done) done = base::make_folder(home.path);
  if (done) done = try_agent_sandbox(home);
  if (!done) return done.error();
  const bool has_stake = !given.stake.empty() || config->offer.stake.micro() != 0;
  Answered with = registration_of(*config, *measured, has_stake);
  if (!given.tier.empty()) {
    with["tier"] = given.tier;
  } else if (given.measure.catalog.empty()) {
    tier::NamedFigures machine = tier::named_figures(catalog, *profile);
    base::JsonRecord record(with);
    formats::figures_field(record, machine);
  }
  auto joined = register_agent(home, given.url, std::move(with));
  if (!joined) return joined;
  config->cluster = text_in(*joined, "cluster");
  if (const std::string token = text_in(*joined, "token"); !token.empty()) {
    if (done = base::write_private_file(home.token_file(), token + '\n'); !done)
      return done.error();
    joined->erase("token");
    (*joined)["token_file"] = home.token_file();
  }
  if (!has_stake) {
    config->offer.stake =
        base::parse_credits(text_in(member(*joined, "node"), "stake")).value_or(core::Credits{});
  }
  if (!config->known_terms) config->known_terms = config->offer;
  if (done = home.save(*config); !done) return done.error();
  std::remove(home.status_file().c_str());  // of an earlier membership
  return joined;
}

}  // namespace

int join_agent(const AgentArguments& given, CommandContext& context) {
  const GlobalOptions& options = context.options;
  const auto catalog = load_catalog(given.measure, context);
  if (!catalog) return context.exit_code;
  const auto joined = join_with(given, *catalog);
  if (!joined) return report_error(joined.error(), options);
  if (options.json) base::print(document_text(document_of("nexa.agent_join/1", *joined)));
  if (options.json || options.quiet) return exit_done;
  const Answered& node = member(*joined, "node");
  const Answered& agent = member(node, "agent");
  base::print(fmt::format(
      "{} has joined {} for {}, as tier {} at {} credits per core hour\n", cell(node, "name"),
      cell(*joined, "cluster"), cell(node, "owner"), cell(node, "tier"),
      node.contains("listed_price") ? cell(node, "listed_price") : cell(agent, "rate")));
  const auto amount = [](const std::string& text) {
    return base::parse_credits(text).value_or(core::Credits{});
  };
  if (amount(text_in(agent, "price")) > amount(text_in(agent, "rate"))) {
    base::print(fmt::format(
        "the cluster's rate is {}; above its limit, by default the rate, an agent gets no work\n",
        cell(agent, "rate")));
  }
  if (cell(agent, "claimed_tier") != cell(node, "tier")) {
    base::print(fmt::format("it becomes tier {} when it passes a timed control job\n",
                            cell(agent, "claimed_tier")));
  }
  if (joined->contains("token_file")) {
    base::print(fmt::format("your token for the dashboard and for further machines is in {}\n",
                            cell(*joined, "token_file")));
  }
  base::print(
      fmt::format("start it with: nexa agent run{}\n",
                  given.state.empty() ? "" : " --state " + shown(base::shell_word(given.state))));
  return exit_done;
}

int leave_cluster(const worker::AgentHome& home, const GlobalOptions& options) {
  const auto config = home.load();
  const auto key = config ? base::read_key_file(home.key_file()) : config.error();
  const auto client = key ? worker::agent_client(*config, *key) : key.error();
  const auto left =
      client ? (*client)->request("agent.leave", {{"node", config->name}}, {}) : client.error();
  if (!left) {
    core::Error error = left.error();
    if (client && (*client)->status() == 401) {
      error.hint = "if it has not left already, 'nexa node withdraw " + config->name +
                   "' returns its credits";
    }
    return report_error(error, options);
  }
  if (options.json) base::print(document_text(document_of("nexa.agent_leave/1", *left)));
  if (options.json || options.quiet) return exit_done;
  const Answered& rest = member(*left, "earnings");
  base::print(fmt::format("{} has left {}; {} credits went to the account of {}\n", config->name,
                          config->cluster, cell(*left, "withdrawn"), cell(*left, "owner")));
  if (cell(rest, "stake") == "0.000000" && cell(rest, "unvested") == "0.000000") return exit_done;
  base::print(fmt::format("the stake of {} and {} unvested credits follow {}\n",
                          cell(rest, "stake"), cell(rest, "unvested"),
                          rest.contains("vested_by_us")
                              ? "by " + time_cell(rest, "vested_by_us")
                              : "once its results are settled and it is not quarantined"));
  return exit_done;
}

}  // namespace nexa::cli
