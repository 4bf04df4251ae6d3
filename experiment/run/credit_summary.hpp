#pragma once

#include <array>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <utility>

#include "simulator/results/credit_figures.hpp"

namespace nexa::experiment {

/// The object `credits` of a summary. Amounts are integers of micro-credits.
nlohmann::ordered_json credits_json(const simulator::CreditFigures& figures);

/// The same as lines of text, in credits: what was paid, what cheating earned, who paid whom.
std::string credits_text(const simulator::CreditFigures& figures);

/// The metrics that count rewards which differ from their formula, and their labels.
inline constexpr std::array<std::pair<const char*, const char*>, 3> reward_override_metrics{{
    {"credits.rewards_undefined", "undefined rewards"},
    {"credits.rewards_negative", "negative rewards"},
    {"credits.rewards_capped", "capped rewards"},
}};

}  // namespace nexa::experiment
