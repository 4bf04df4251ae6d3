#include "verify/attest/assurance.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>

#include "base/text/words.hpp"
#include "verify/attest/check.hpp"

namespace nexa::verify {
namespace {

using core::Assurance;
using core::AssuranceLevel;

constexpr std::string_view compared_prefix = "NEXA_ASSURANCE_COMPARED_WITH_";
constexpr std::string_view partly_prefix = "NEXA_ASSURANCE_PARTLY_WITH_";
constexpr std::string_view node_record_property = "NEXA_ASSURANCE_NODE_RECORD";

/// The comparator that the nodes have signed lists every output, as `PATH=none` if it is excluded.
bool excludes_every_output(const BundleReport& report) {
  std::string excluded;
  for (const UnverifiedPart& each : report.verdict->verdict.unverified) {
    excluded += (excluded.empty() ? "" : ";") + each.path + "=none";
  }
  return std::any_of(report.attestations.begin(), report.attestations.end(), [&](const auto& each) {
    return each.attestation.binding && each.attestation.binding->comparator == excluded;
  });
}

}  // namespace

std::string assurance_text(const Assurance& assurance) {
  const std::string others = base::counted(assurance.compared_with, "independent result");
  if (assurance.is_verified())
    return fmt::format("verified{}: compared with {}", assurance.partial ? " in part" : "", others);
  if (assurance.is_partly())
    return fmt::format("partly: compared with {}, but some values are unverified", others);
  if (assurance.level == AssuranceLevel::node_record) {
    return "not verified, only accepted on the node's record without comparison";
  }
  return assurance.reason.empty() ? "unverified" : "unverified: " + assurance.reason;
}

nlohmann::ordered_json assurance_json(const Assurance& assurance) {
  nlohmann::ordered_json json{{"level", assurance.level_name()},
                              {"compared_with", assurance.compared_with},
                              {"partial", assurance.partial}};
  if (!assurance.reason.empty()) json["reason"] = assurance.reason;
  return json;
}

std::optional<Assurance> assurance_in(const nlohmann::ordered_json& response) {
  const auto found = response.find("assurance");
  if (found == response.end() || !found->is_object()) return std::nullopt;
  nlohmann::ordered_json json = *found;
  Assurance assurance;
  for (std::size_t i = 0; i < core::assurance_level_names.size(); ++i) {
    if (json["level"] == std::string(core::assurance_level_names.at(i))) {
      assurance.level = static_cast<AssuranceLevel>(i);
    }
  }
  if (json["compared_with"].is_number_unsigned()) {
    json["compared_with"].get_to(assurance.compared_with);
  }
  if (json["partial"].is_boolean()) json["partial"].get_to(assurance.partial);
  if (json["reason"].is_string()) json["reason"].get_to(assurance.reason);
  return assurance;
}

std::string assurance_property(const Assurance& assurance) {
  if (assurance.is_verified()) return fmt::format("{}{}", compared_prefix, assurance.compared_with);
  if (assurance.is_partly()) return fmt::format("{}{}", partly_prefix, assurance.compared_with);
  if (assurance.level == AssuranceLevel::node_record) return std::string(node_record_property);
  return fmt::format("{}UNVERIFIED", assurance_prefix);
}

Assurance proven_assurance(const BundleReport& report) {
  if (!report.holds()) return {.reason = "a check failed"};
  if (!report.verdict) return {.reason = "there is no verdict"};
  if (excludes_every_output(report)) return {.reason = "the job compares none of its outputs"};
  const JobVerdict& verdict = report.verdict->verdict;
  std::uint32_t others = std::max(report.quorum, 1U) - 1;
  AssuranceLevel level = AssuranceLevel::compared;
  for (const std::string& property : verdict.properties) {
    if (!property.starts_with(assurance_prefix)) continue;
    std::uint32_t claimed = 0;
    if (property.starts_with(partly_prefix)) level = AssuranceLevel::partly;
    if (property.starts_with(compared_prefix) || property.starts_with(partly_prefix)) {
      std::from_chars(property.data() + property.rfind('_') + 1, property.data() + property.size(),
                      claimed);
    } else if (property != node_record_property) {
      return {.reason = "the verdict says so"};
    }
    others = std::min(others, claimed);
  }
  if (others == 0) return {.level = AssuranceLevel::node_record};
  return {.level = level, .compared_with = others, .partial = !verdict.unverified.empty()};
}

}  // namespace nexa::verify
