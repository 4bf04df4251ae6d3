#pragma once

#include <set>
#include <string>
#include <utility>

#include "core/bytes/digest.hpp"
#include "daemon/store/history_file.hpp"

namespace nexa::daemon {

/// Who has put which inputs here. Digests are published, in statements and verdicts, and must not
/// be keys to files of others: a job may name only what its user has had in hand.
class InputOwners {
 public:
  /// It knows the inputs of final jobs, and must outlive this.
  explicit InputOwners(const HistoryFile& history) : history_(history) {}

  void note(const std::string& user, const core::Digest& digest) { known_.emplace(digest, user); }
  [[nodiscard]] bool may_use(const std::string& user, const core::Digest& digest) const {
    return known_.contains({digest, user}) || history_.has_input(user, digest);
  }

 private:
  const HistoryFile& history_;
  std::set<std::pair<core::Digest, std::string>> known_;
};

}  // namespace nexa::daemon
