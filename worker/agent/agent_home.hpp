#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/crypto/note_key.hpp"
#include "core/result.hpp"
#include "protocol/agent_messages.hpp"
#include "protocol/api_client.hpp"
#include "worker/agent/machine_use.hpp"

namespace nexa::worker {

/// `agent.json`: where an agent has joined, and what its owner allows.
struct AgentConfig {
  std::string server;
  std::string fingerprint;  ///< empty: the system's CAs decide
  std::string cluster;
  std::string name;
  protocol::AgentOffer offer;
  /// The terms that nexad last had. One that was set here since then differs from `offer`.
  std::optional<protocol::AgentOffer> known_terms;
  std::string hours = "always";
  bool paused = false;
  std::string host_class;      ///< empty: detected
  std::uint64_t disk_kib = 0;  ///< for replicas, images and inputs; zero: see `AgentDisk`
  IdleRule idle;
};

/// Whether a minute of the day is within `always`, or `22:00-06:00,12:00-13:00`. Errors:
/// `invalid_argument`.
core::Result<bool> is_within_hours(std::string_view hours, int minute);

/// An agent's state directory.
struct AgentHome {
  std::string path;

  [[nodiscard]] std::string config_file() const { return path + "/agent.json"; }
  [[nodiscard]] std::string key_file() const { return path + "/agent.key"; }
  /// Only of an agent that has joined without a token.
  [[nodiscard]] std::string token_file() const { return path + "/token"; }
  [[nodiscard]] std::string status_file() const { return path + "/status.json"; }
  [[nodiscard]] std::string replicas() const { return path + "/replicas"; }
  [[nodiscard]] std::string images() const { return path + "/images"; }
  [[nodiscard]] std::string inputs() const { return path + "/inputs"; }
  /// For each cached input a symbolic link of its name, whose target is the last job that used it.
  [[nodiscard]] std::string input_jobs() const { return path + "/input-jobs"; }

  /// Errors: `not_found` before the agent has joined; `corrupt`.
  [[nodiscard]] core::Result<AgentConfig> load() const;
  [[nodiscard]] core::Result<void> save(const AgentConfig& config) const;
  /// Keeps so many of the images that were fetched last. Does nothing while there are replicas.
  void remove_old_images(std::size_t kept_images) const;
  /// Held by the running agent. Errors: `conflict`, `io`.
  [[nodiscard]] core::Result<base::FileDescriptor> lock() const;
  /// Waits for the right to load, change and save the settings, which the agent does too.
  [[nodiscard]] base::FileDescriptor lock_settings() const;
};

/// A client that signs its requests with the agent's key, which must outlive it.
core::Result<std::unique_ptr<protocol::ApiClient>> agent_client(const AgentConfig& config,
                                                                const base::NoteSigner& key);

}  // namespace nexa::worker
