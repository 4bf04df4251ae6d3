#include "cli/node/cluster_update.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cerrno>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "base/os/atomic_file.hpp"
#include "base/text/name_list.hpp"
#include "base/text/values.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/slurm_nodes.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/common/yaml_edit.hpp"
#include "cli/node/slurm_inventory.hpp"
#include "formats/config/cluster_nodes.hpp"

namespace nexa::cli {
namespace {

struct UpdateArguments {
  std::string file = "/etc/nexapod/cluster.yaml";
  std::string nodes;
  bool adds = false;
  bool is_dry_run = false;
};

/// Nodes with equal keys, in the order of their first.
template <class Key>
struct NodeGroups {
  std::vector<std::pair<Key, std::vector<std::string_view>>> all;

  void add(const Key& key, std::string_view name) {
    auto group = std::ranges::find_if(all, [&](const auto& one) { return one.first == key; });
    if (group == all.end()) group = all.insert(group, {key, {}});
    group->second.push_back(name);
  }
};

/// The entries of a cluster file, as Slurm has their nodes.
class NodeUpdate {
 public:
  /// `chosen` is empty for all nodes.
  NodeUpdate(const formats::ClusterFile& cluster, const std::vector<core::VirtualNode>& slurm,
             std::set<std::string> chosen)
      : cluster_(cluster), chosen_(std::move(chosen)) {
    for (const core::VirtualNode& node : slurm) slurm_[node.name] = &node;
    for (const core::VirtualNode& node : cluster.nodes) known_[node.name] = &node;
  }

  std::vector<FlowKeys> entries_for(const base::YamlNode& entry) {
    const std::string& list =
        std::ranges::find(entry.entries, "name", &base::YamlEntry::key)->value->text;
    const std::vector<std::string> names =
        base::expand_names(list, formats::most_virtual_nodes).value();
    NodeGroups<std::vector<KeyChange>> changes;
    for (const std::string& name : names) changes.add(changes_of(*known_.at(name)), name);
    NodeGroups<FlowKeys> parts;
    for (const auto& [changed, some] : changes.all) {
      for (const std::string_view name : some) {
        FlowKeys keys = flow_keys(entry);
        // An entry deals these to its nodes in turn, which its parts cannot.
        const core::VirtualNode& node = *known_.at(name);
        const std::map<std::string, std::string> own{
            {"owner", node.owner}, {"site", node.site}, {"rack", node.rack}};
        for (auto& [key, value] : keys) {
          if (changes.all.size() > 1 && own.contains(key)) value = '"' + own.at(key) + '"';
        }
        for (const KeyChange& change : changed) set_flow_key(keys, change.key, change.to);
        if (changes.all.size() == 1) return {keys};
        parts.add(keys, name);
      }
    }
    return named(parts);
  }

  std::vector<FlowKeys> new_entries(bool adds) {
    NodeGroups<FlowKeys> parts;
    for (const auto& [name, found] : slurm_) {
      if (known_.contains(name) || !is_chosen(found->name)) continue;
      const core::VirtualNode node = completed(*found);
      report.add(adds ? fmt::format("added with the tier {} and the owner {}; check both",
                                    node.tier, node.owner)
                      : "only in Slurm; --add adds it",
                 name);
      if (!adds) continue;
      FlowKeys keys{{"name", ""}};
      for (const KeyChange& change : changed_keys({}, node))
        keys.emplace_back(change.key, change.to);
      if (node.stake.micro() != 0) keys.emplace_back("stake", base::to_text(node.stake));
      parts.add(keys, name);
      has_changes = true;
    }
    return named(parts);
  }

  /// The first chosen name that is no node.
  [[nodiscard]] std::string unknown_name() const {
    for (const std::string& name : chosen_) {
      if (!known_.contains(name) && !slurm_.contains(name)) return name;
    }
    return {};
  }

  NodeGroups<std::string> report;
  bool has_changes = false;

 private:
  [[nodiscard]] bool is_chosen(const std::string& name) const {
    return chosen_.empty() || chosen_.contains(name);
  }

  static std::vector<FlowKeys> named(const NodeGroups<FlowKeys>& parts) {
    std::vector<FlowKeys> entries;
    for (const auto& [keys, names] : parts.all)
      set_flow_key(entries.emplace_back(keys), "name", '"' + base::compress_names(names) + '"');
    return entries;
  }

  std::vector<KeyChange> changes_of(const core::VirtualNode& node) {
    if (!is_chosen(node.name)) return {};
    if (!slurm_.contains(node.name)) {
      report.add("in no partition of Slurm; remove it from the file if it has gone", node.name);
      return {};
    }
    const std::string& feature = slurm_.at(node.name)->tier;
    if (!feature.empty() && !tier::find_tier(cluster_.catalog, feature))
      report.add("its feature nexa_tier_" + feature + " names no tier, and is ignored", node.name);
    auto changes = changed_keys(node, as_in_slurm(cluster_, node, *slurm_.at(node.name)));
    if (!changes.empty()) report.add(changes_text(changes), node.name);
    has_changes = has_changes || !changes.empty();
    return changes;
  }

  /// Like a known node of its size, or else in the lowest tier. Only a feature makes it trusted.
  [[nodiscard]] core::VirtualNode completed(core::VirtualNode node) const {
    const auto like = std::ranges::find_if(cluster_.nodes, [&](const core::VirtualNode& other) {
      const auto same = slurm_.find(other.name);
      return other.tier != cluster_.trusted_tier && same != slurm_.end() &&
             same->second->capacity == node.capacity && same->second->gpu_type == node.gpu_type;
    });
    const bool has_like = like != cluster_.nodes.end();
    const core::VirtualNode& model = has_like ? *like : cluster_.nodes.front();
    if (!tier::find_tier(cluster_.catalog, node.tier)) {
      node.tier =
          has_like ? model.tier : cluster_.catalog.tiers[cluster_.trusted_ranks() & 1U].name;
    }
    node.stake = std::max(model.stake, cluster_.credits.stake_per_replica);
    return with_assumptions(std::move(node), model.owner);
  }

  const formats::ClusterFile& cluster_;
  std::set<std::string> chosen_;
  std::map<std::string_view, const core::VirtualNode*> slurm_;
  std::map<std::string_view, const core::VirtualNode*> known_;
};

/// Both files get the owner and the mode that the first has.
core::Result<void> replace_with_backup(const std::string& path, const std::string& before,
                                       const std::string& after) {
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0) return base::system_error("read", path, errno);
  ::umask(~status.st_mode & 0777U);
  for (const auto& [name, text] : {std::pair(path + ".old", &before), std::pair(path, &after)}) {
    if (auto written = base::write_file(name, *text); !written) return written;
    if (::chown(name.c_str(), status.st_uid, status.st_gid) != 0)
      return base::system_error("keep the owner of", name, errno);
  }
  return {};
}

void print_update(const NodeUpdate& update, const UpdateArguments& given,
                  const GlobalOptions& options) {
  const bool is_written = update.has_changes && !given.is_dry_run;
  Answered answer{
      {"file", given.file}, {"written", is_written}, {"differences", Answered::array()}};
  std::string text;
  for (const auto& [line, names] : update.report.all) {
    answer["differences"].push_back({{"nodes", base::compress_names(names)}, {"text", line}});
    text += fmt::format("{}: {}\n", base::compress_names(names), line);
  }
  if (options.json) return base::print(document_text(document_of("nexa.cluster_update/1", answer)));
  if (text.empty()) text = "Slurm agrees with the cluster file\n";
  if (is_written) {
    text +=
        fmt::format("Wrote {0}, and kept {0}.old. Now run: systemctl reload nexad\n", given.file);
  }
  if (!options.quiet) base::print(text);
}

int update_cluster(const UpdateArguments& given, const GlobalOptions& options) {
  base::Diagnostics diagnostics;
  const auto decode = [&](const formats::ClusterText& text, const std::string& name) {
    return formats::decode_cluster(text, name, tier::default_catalog(), diagnostics);
  };
  const auto text = formats::read_cluster_text(given.file, diagnostics);
  const auto cluster = text ? decode(*text, given.file) : text.error();
  if (!cluster) return report_errors(diagnostics, options);
  const auto refuse = [&](const std::string& why) {
    return report_error(core::make_error(core::ErrorCode::invalid_argument, why), options);
  };
  if (!cluster->slurm) return refuse("'" + given.file + "' has no section 'slurm'");
  const auto chosen = given.nodes.empty()
                          ? std::vector<std::string>()
                          : base::expand_names(given.nodes, formats::most_virtual_nodes);
  const auto sinfo = chosen ? list_slurm_nodes() : chosen.error();
  const auto slurm = sinfo ? parse_slurm_nodes(*sinfo) : sinfo.error();
  if (!slurm) return report_error(slurm.error(), options);
  NodeUpdate update(*cluster, *slurm, {chosen->begin(), chosen->end()});
  if (const std::string name = update.unknown_name(); !name.empty())
    return refuse("unknown node '" + name + '\'');
  const auto document =
      base::parse_yaml(std::make_shared<const base::Source>(given.file, text->file), diagnostics);
  const auto list = std::ranges::find(document->root().entries, "nodes", &base::YamlEntry::key);
  std::vector<std::vector<FlowKeys>> entries;
  for (const base::YamlNode* const entry : list->value->items)
    entries.push_back(update.entries_for(*entry));
  std::ranges::move(update.new_entries(given.adds), std::back_inserter(entries.back()));
  if (update.has_changes) {
    formats::ClusterText next = *text;
    next.file = with_list_items(*document, "nodes", entries);
    if (!given.is_dry_run &&
        std::ranges::count(next.file, '#') < std::ranges::count(text->file, '#')) {
      return refuse("cannot edit '" + given.file +
                    "' without losing its comments; write 'nodes' as a list with dashes and "
                    "without anchors, or make the changes that --dry-run shows");
    }
    if (!decode(next, given.file + " (as it would be)")) return report_errors(diagnostics, options);
    const auto written = given.is_dry_run ? core::Result<void>()
                                          : replace_with_backup(given.file, text->file, next.file);
    if (!written) return report_error(written.error(), options);
  }
  print_update(update, given, options);
  return exit_done;
}

}  // namespace

void add_cluster_update_command(CLI::App& cluster, CommandContext& context) {
  CLI::App* update = add_command(
      cluster, "update", "Update the nodes in the cluster file from Slurm",
      "It takes cores, memory, GPUs and nexa_ features from sinfo, and removes no node. Name\n"
      "the nodes to update if the file gives others a smaller size on purpose.\n\n"
      "Examples:\n"
      "  nexa cluster update --dry-run\n"
      "  nexa cluster update 'n[17-20]' --add");
  const auto given = std::make_shared<UpdateArguments>();
  update->add_option("nodes", given->nodes, "Host list (default: all nodes)")->type_name("NODES");
  update->add_option("--cluster", given->file, "Cluster file (default: /etc/nexapod/cluster.yaml)")
      ->type_name("FILE");
  update->add_flag("--add", given->adds, "Also add the nodes that the file lacks");
  update->add_flag("--dry-run", given->is_dry_run, "Only show the differences");
  update->callback(
      [given, &context] { context.exit_code = update_cluster(*given, context.options); });
}

}  // namespace nexa::cli
