#pragma once

#include <map>
#include <string>

#include "base/crypto/note_key.hpp"
#include "core/result.hpp"
#include "daemon/state/cluster.hpp"
#include "daemon/store/state_folder.hpp"

namespace nexa::daemon {

/// The signing keys of nexad, and the public keys of its nodes.
class Keys {
 public:
  /// Reads the keys of the coordinator and of the ledger, or creates them. Errors: those of
  /// `StateFolder::key`.
  static core::Result<Keys> open(const StateFolder& state, const std::string& cluster_name);

  /// Takes the keys that the cluster file lists, or reads or creates those of virtual nodes. Call
  /// it after each change of the file, and before `of_node`. `cluster` must outlive this.
  core::Result<void> load_node_keys(const StateFolder& state, const Cluster& cluster);

  [[nodiscard]] const base::NoteSigner& coordinator() const { return coordinator_; }
  [[nodiscard]] const base::NoteSigner& ledger() const { return ledger_; }
  /// Errors: `not_found`.
  [[nodiscard]] core::Result<base::NoteKey> of_node(const std::string& node) const;

 private:
  Keys(base::NoteSigner coordinator, base::NoteSigner ledger)
      : coordinator_(std::move(coordinator)), ledger_(std::move(ledger)) {}

  base::NoteSigner coordinator_;
  base::NoteSigner ledger_;
  std::map<std::string, base::NoteKey> node_keys_;
  const Cluster* cluster_ = nullptr;
};

}  // namespace nexa::daemon
