#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/bytes/digest.hpp"
#include "core/credits.hpp"
#include "core/model/replica_attempt.hpp"
#include "protocol/printed_logs.hpp"

// What an agent sends to nexad. `docs/reference/agent-protocol.md` describes the exchange.

namespace nexa::base {
class JsonRecord;
}

namespace nexa::protocol {

/// What the owner of an agent offers.
struct AgentOffer {
  std::uint32_t cores = 1;
  std::uint64_t memory_kib = 0;
  core::Credits price{};  ///< per core hour of work; zero: the rate
  core::Credits stake{};
  bool runs_containers = false;
  bool is_listed = false;      ///< the owner's name may appear on the leaderboard
  std::uint64_t revision = 0;  ///< counts the changes made on the agent's machine
  friend bool operator==(const AgentOffer&, const AgentOffer&) = default;
};

/// Proves that a replica has run for `tick` seconds: hashing `word` so often gives `anchor`.
struct Ticks {
  core::Digest anchor;
  std::uint64_t tick = 0;
  core::Digest word;
};
/// By so many ticks one message may advance, which bounds the cost of a forged word.
inline constexpr std::uint64_t most_ticks_at_once = 3600;

struct HeldReplica {
  core::ReplicaAttempt key;
  std::optional<Ticks> ticks;  ///< none before it has started
  std::string returned{};      ///< why the agent gives it back; empty: it does not
  PrintedLogs printed{};       ///< what nexad has asked for with `follow`
  std::uint64_t run = 0;       ///< with `printed`; another one after the replica has started again
};

/// Why an agent takes no replicas.
enum class Rest : std::uint8_t { unknown, paused, hours, in_use, disk };
inline constexpr std::array<std::string_view, 5> rest_names{"unknown", "paused", "hours", "in_use",
                                                            "disk"};

struct Heartbeat {
  core::Digest previous;  ///< SHA-256 of the last heartbeat as it was signed
  bool resting = false;
  bool leaving = false;
  bool waits = true;  ///< the response may be delayed until there is news
  std::optional<AgentOffer> offer;
  std::vector<HeldReplica> replicas;
  std::string host_class;  ///< empty: unchanged
  bool unpacks = false;    ///< the agent supports packed directories
  Rest rest = Rest::unknown;
  std::string process{};  ///< drawn at the agent's start; empty up to release 0.3.0
  std::vector<std::uint32_t> cached_jobs{};  ///< the response says which of them are purged
};
inline constexpr std::size_t most_cached_jobs_at_once = 200;

/// A list of job IDs, which is absent if it is empty.
void job_ids_field(base::JsonRecord& json, const char* name, std::vector<std::uint32_t>& jobs);

/// The end of an upload.
struct UploadEnd {
  core::Digest sha256;
  std::optional<Ticks> ticks;
};

void offer_fields(base::JsonRecord& json, AgentOffer& offer);
/// The part of an offer that its owner can also change through the API.
void offer_terms_fields(base::JsonRecord& json, AgentOffer& offer);
void heartbeat_fields(base::JsonRecord& json, Heartbeat& heartbeat);
void upload_end_fields(base::JsonRecord& json, UploadEnd& end);

}  // namespace nexa::protocol
