#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "base/crypto/secrets.hpp"
#include "base/crypto/sha256.hpp"
#include "core/bytes/digest.hpp"
#include "daemon/state/token_record.hpp"

namespace nexa::daemon {

/// The codes of sign-in links. Each starts one session. They do not survive a restart.
class SignInCodes {
 public:
  static constexpr core::Duration lifetime = core::seconds(600);

  /// A user's oldest code gives way to the twenty-first.
  std::string add(TokenRecord session, core::Time now) {
    constexpr std::size_t most_of_user = 20;
    std::string code = core::to_hex(base::random_digest()).substr(0, 32);
    std::deque<core::Digest>& of_user = of_user_[session.user];
    of_user.push_back(base::sha256(code));
    sessions_[of_user.back()] = {std::move(session), now + lifetime};
    if (of_user.size() > most_of_user) {
      sessions_.erase(of_user.front());
      of_user.pop_front();
    }
    return code;
  }

  /// Nothing for a code that is unknown, used or expired.
  std::optional<TokenRecord> take(const std::string& code, core::Time now) {
    auto found = sessions_.extract(base::sha256(code));
    if (!found || found.mapped().second <= now) return std::nullopt;
    return std::move(found.mapped().first);
  }

 private:
  std::map<core::Digest, std::pair<TokenRecord, core::Time>> sessions_;  ///< by the code's hash
  std::map<std::string, std::deque<core::Digest>> of_user_;
};

}  // namespace nexa::daemon
