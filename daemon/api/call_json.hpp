#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "core/credits.hpp"
#include "daemon/state/cluster.hpp"
#include "ledger/amount.hpp"

// What calls tell of a cluster's records. `docs/reference/protocol.md` has the members.

namespace nexa::daemon {

/// A row of `job.list`.
nlohmann::ordered_json row_json(const Cluster& cluster, const JobRecord& job);
/// All of `job.show`.
nlohmann::ordered_json job_json(const Cluster& cluster, const JobRecord& job);
/// An event of `job.wait`.
nlohmann::ordered_json progress_json(const Cluster& cluster, const JobRecord& job);
/// `job.verdict` of a decided job.
nlohmann::ordered_json verdict_json(const Cluster& cluster, const JobRecord& job,
                                    const std::string& journal);

nlohmann::ordered_json escrow_json(const Cluster& cluster, const JobRecord& job);

/// `up`, `draining`, `quarantined` …
std::string_view state_word(const NodeRecord& node);
ledger::Amount stake_of(const Cluster& cluster, const NodeRecord& node);
/// A node's rewards, vested or not.
ledger::Amount earned_by(const Cluster& cluster, const NodeRecord& node);
nlohmann::ordered_json earnings_json(const Cluster& cluster, const NodeRecord& node);
/// A row of `node.list`, and `node.show`.
nlohmann::ordered_json node_row_json(const Cluster& cluster, const NodeRecord& node);
nlohmann::ordered_json node_json(const Cluster& cluster, const NodeRecord& node);

/// Money as calls write it, with six decimals.
std::string credit_text(ledger::Amount amount);
/// Why a job waits, failed or was cancelled, for a person; empty where nothing of that is so.
std::string reason_text(const Cluster& cluster, const JobRecord& job);
/// What so many jobs of one description may cost together, and what one replica may.
nlohmann::ordered_json quote_json(const ledger::Quote& quote, std::uint32_t jobs = 1);

}  // namespace nexa::daemon
