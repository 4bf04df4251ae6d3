#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "core/bytes/digest.hpp"
#include "core/storage/stored.hpp"
#include "core/time.hpp"

namespace nexa::daemon {

/// A call with an idempotency key is about to cause its first event.
struct CallBegun {
  std::string user;
  core::Digest key;      ///< a hash; the key itself encrypts the answer
  core::Digest request;  ///< a hash of the call's name and parameters
};

/// That call has caused its last event.
struct CallAnswered {
  std::string user;
  core::Digest key;
  std::string answer;  ///< encrypted; empty: the call has failed, and may be executed again
};

/// The recent calls that have changed something, so that a client can repeat one whose response it
/// has lost. Each user has limits of their own, and so cannot displace another's calls.
class AnsweredCalls {
 public:
  static constexpr core::Duration lifetime = core::seconds(86'400);
  static constexpr std::size_t most_calls_of_user = 10'000;
  static constexpr std::size_t most_bytes_of_user = std::size_t{32} << 20;

  struct Record {
    core::Digest key;
    core::Digest request;
    core::Time time{};
    std::string answer;  ///< empty: it has none yet, or nexad has crashed before it had
  };

  void apply(const CallBegun& fact, core::Time now);
  void apply(const CallAnswered& fact);
  void expire(core::Time now);
  /// Null if there is none.
  [[nodiscard]] const Record* find(const std::string& user, const core::Digest& key) const;

 private:
  template <class>
  friend struct core::Stored;

  struct OfUser {
    std::vector<Record> calls;  ///< oldest first
    std::size_t bytes = 0;

    void drop_oldest(std::size_t count);
  };

  std::map<std::string, OfUser> users_;
};

}  // namespace nexa::daemon
