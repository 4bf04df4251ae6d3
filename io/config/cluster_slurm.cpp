#include "io/config/cluster_slurm.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "io/text/values.hpp"
#include "io/yaml/table.hpp"

namespace nexa::io {
namespace {

constexpr std::size_t most_keys = 100'000;
constexpr std::int64_t most_priority = 100'000'000;

Codec<SlurmPriority> priority_codec() {
  const auto points = as<std::uint32_t>(integer({0, most_priority}));
  Table<SlurmPriority> table("a mapping of points of priority");
  table
      .optional("policy", &SlurmPriority::policy, points,
                "for the replica that the cluster's policy would start first")
      .optional("deadline", &SlurmPriority::deadline, points,
                "for the replica whose job has the nearest deadline")
      .optional("credits", &SlurmPriority::credits, points,
                "for the replicas of the user with the most credits")
      .optional("reputation", &SlurmPriority::reputation, points,
                "for the replicas of the owner whose nodes have the best reputation");
  return table.codec();
}

}  // namespace

Codec<SlurmFields> slurm_codec() {
  Table<SlurmFields> table("a mapping that describes the Slurm cluster");
  table
      .required("listen", &SlurmFields::listen, text("an address such as 0.0.0.0:7310"),
                "where nodes fetch the tasks of replicas and hand in results")
      .required("keys", &SlurmFields::keys,
                located(list_of(located(text("a public key, as 'nexa node join' prints it")),
                                "a list of keys", {1, most_keys})),
                "the public key of each node")
      .optional("partition", &SlurmFields::partition, name(),
                "the partition of replicas; Slurm's default if left out")
      .optional("priority", &SlurmFields::priority, priority_codec(),
                "what waiting replicas get beyond Slurm's own priorities: all of it the first, "
                "nothing the last, and those between them a part")
      .optional("gateway", &SlurmFields::gateway, text("a program"),
                "the program that speaks to Slurm, found in PATH or by its path")
      .optional("munge_socket", &SlurmFields::munge_socket, text("a path"),
                "MUNGE's socket, if it is not the usual one");
  return table.codec();
}

SlurmSettings check_slurm(const SlurmFields& fields, std::string_view cluster,
                          std::span<const std::string_view> nodes, Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  SlurmSettings settings{.listen = fields.listen,
                         .partition = fields.partition,
                         .priority = fields.priority,
                         .gateway = fields.gateway,
                         .munge_socket = fields.munge_socket,
                         .keys = {}};
  const std::string prefix = fmt::format("{}/node/", cluster);
  for (const Located<std::string>& typed : fields.keys.value) {
    auto key = NoteKey::parse(typed.value);
    if (!key) {
      diagnostics.add(typed.place, key.error());
      continue;
    }
    const std::string node =
        key->name().substr(0, prefix.size()) == prefix ? key->name().substr(prefix.size()) : "";
    if (std::find(nodes.begin(), nodes.end(), node) == nodes.end()) {
      diagnostics.add(typed.place, fmt::format("{} is the key of no node", in_quotes(key->name())),
                      fmt::format("the key of a node is called {}NAME", prefix));
    } else if (!settings.keys.emplace(node, std::move(*key)).second) {
      diagnostics.add(typed.place, fmt::format("node {} has a key already", in_quotes(node)),
                      "keep the one that the node has");
    }
  }
  if (diagnostics.count() != errors_before) return settings;
  for (const std::string_view node : nodes) {
    if (settings.keys.contains(std::string(node))) continue;
    diagnostics.add(fields.keys.place, fmt::format("node {} has no key", in_quotes(node)),
                    "'nexa node join' makes one on the node and prints what belongs here");
  }
  return settings;
}

}  // namespace nexa::io
