#pragma once

#include "cli/sim/tune.hpp"

namespace nexa::cli {

/// `nexa tune audits`: the audit rate and the cost that an accepted error rate needs.
void add_tune_audits(CLI::App& tune, CommandContext& context);

}  // namespace nexa::cli
