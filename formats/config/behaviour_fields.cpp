#include "formats/config/behaviour_fields.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "base/text/values.hpp"
#include "core/suggest.hpp"
#include "formats/config/behaviour_kinds.hpp"

namespace nexa::formats {
namespace {

constexpr std::size_t most_behaviours = 32;
constexpr std::uint32_t all_nodes_ppm = 1'000'000;
constexpr std::string_view kind_doc = "behaviour of the nodes";

bool is_hostile(const core::Behaviour& behaviour) {
  return core::intent_of(behaviour) == core::Intent::hostile;
}

/// The kind whose name the entry has; reports what is wrong if there is none.
const BehaviourKind* find_kind(const base::Cursor& at) {
  const auto& kinds = behaviour_kinds();
  if (at.node().kind != base::YamlKind::mapping) {
    at.mismatch("a mapping with a kind of behaviour");
    return nullptr;
  }
  const auto& entries = at.node().entries;
  const auto named = std::find_if(entries.begin(), entries.end(),
                                  [](const base::YamlEntry& entry) { return entry.key == "kind"; });
  std::vector<std::string_view> names;
  for (const BehaviourKind& kind : kinds) names.push_back(kind.name);
  if (named == entries.end()) {
    at.missing_key("kind", fmt::format("{}; {}", kind_doc, core::suggestion("", names)));
    return nullptr;
  }
  const base::Cursor kind_at = at.entry(*named);
  const std::string* const name = base::scalar_text(kind_at, "a kind of behaviour");
  if (name == nullptr) return nullptr;
  const auto kind =
      std::find_if(kinds.begin(), kinds.end(), [&](const auto& k) { return k.name == *name; });
  if (kind != kinds.end()) return &*kind;
  kind_at.error(fmt::format("unknown kind of behaviour {}", base::in_quotes(*name)),
                core::suggestion(name->size() <= 64 ? std::string_view(*name) : "", names));
  return nullptr;
}

/// The nodes that an entry is for; reports a number that cannot be.
std::uint32_t nodes_of(const BehaviourEntry& entry, std::uint32_t count,
                       base::Diagnostics& diagnostics) {
  if (entry.count) {
    if (entry.count->value <= count) return entry.count->value;
    diagnostics.add(entry.count->place,
                    fmt::format("the behaviour is assigned to {} nodes, but the group has {}",
                                entry.count->value, count),
                    "'count' must not exceed the size of the group");
    return 0;
  }
  if (!entry.share_ppm) return count;
  const std::uint64_t scaled = std::uint64_t{count} * entry.share_ppm->value;
  const auto nodes = static_cast<std::uint32_t>((scaled + all_nodes_ppm / 2) / all_nodes_ppm);
  if (nodes == 0) {
    diagnostics.add(entry.share_ppm->place,
                    fmt::format("a share of {} of {} nodes rounds to zero nodes",
                                base::decimal_text(entry.share_ppm->value, 6), count),
                    "use 'count: 1' or a larger share");
  }
  return nodes;
}

}  // namespace

base::Codec<std::vector<BehaviourEntry>> behaviours_codec() {
  base::Codec<BehaviourEntry> entry;
  entry.shape.kind = base::ShapeKind::one_of;
  entry.shape.expected = "a mapping with a kind of behaviour";
  for (const BehaviourKind& kind : behaviour_kinds()) entry.shape.parts.push_back(kind.shape);
  entry.decode = [](const base::Cursor& at, BehaviourEntry& out) {
    const BehaviourKind* const kind = find_kind(at);
    if (kind == nullptr) return;
    out.place = at.place();
    kind->decode(at, out);
    if (out.share_ppm && out.count) {
      at.diagnostics().add(out.count->place, "'share' and 'count' are mutually exclusive",
                           "remove one of them");
    }
  };
  return base::list_of(entry, "a list of behaviours", {0, most_behaviours});
}

std::vector<core::BehaviourShare> resolve_behaviours(const std::vector<BehaviourEntry>& entries,
                                                     std::uint32_t count,
                                                     base::Diagnostics& diagnostics) {
  std::vector<core::BehaviourShare> shares;
  std::uint64_t hostile = 0;
  for (const BehaviourEntry& entry : entries) {
    const std::uint32_t nodes = nodes_of(entry, count, diagnostics);
    shares.push_back({entry.behaviour, nodes, entry.whitewash_after, entry.whitewash_rest,
                      entry.recognises_controls});
    if (!is_hostile(entry.behaviour)) continue;
    hostile += nodes;
    if (hostile > count && hostile - nodes <= count) {
      diagnostics.add(
          entry.place,
          fmt::format("hostile behaviours are assigned to {} nodes, but the group has {}", hostile,
                      count),
          "a node can have only one hostile behaviour; lower the shares");
    }
  }
  return shares;
}

}  // namespace nexa::formats
