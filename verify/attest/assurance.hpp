#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "core/model/assurance.hpp"

// A result's level of assurance as text, as JSON, and in a signed verdict.

namespace nexa::verify {

struct BundleReport;

/// Shown with a result that was accepted on its node's record.
inline constexpr const char* comparison_hint =
    "to have a result compared, submit with --compare, or with 'redundancy: {min_quorum: 2}'";

/// One line, such as `verified: compared with 1 independent result`.
std::string assurance_text(const core::Assurance& assurance);

/// `{level, compared_with, partial, reason?}`.
nlohmann::ordered_json assurance_json(const core::Assurance& assurance);
/// The member `assurance` of a response. Nothing if it has none, as with an older nexad.
std::optional<core::Assurance> assurance_in(const nlohmann::ordered_json& response);

inline constexpr std::string_view assurance_prefix = "NEXA_ASSURANCE_";
/// The property of a signed verdict, such as `NEXA_ASSURANCE_COMPARED_WITH_1`.
std::string assurance_property(const core::Assurance& assurance);
/// What a checked bundle proves: at most what its verdict claims, and at most what its nodes have
/// signed. An older verdict has no claim, so the signatures decide.
core::Assurance proven_assurance(const BundleReport& report);

}  // namespace nexa::verify
