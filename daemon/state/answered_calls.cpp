#include "daemon/state/answered_calls.hpp"

#include <algorithm>
#include <iterator>

namespace nexa::daemon {

void AnsweredCalls::OfUser::drop_oldest(std::size_t count) {
  const auto end = calls.begin() + static_cast<std::ptrdiff_t>(count);
  for (auto call = calls.begin(); call != end; ++call) bytes -= call->answer.size();
  calls.erase(calls.begin(), end);
}

void AnsweredCalls::apply(const CallBegun& fact, core::Time now) {
  OfUser& own = users_[fact.user];
  // Many at once, so that not every call moves all others.
  constexpr std::size_t slack = most_calls_of_user / 8;
  if (own.calls.size() == most_calls_of_user + slack) own.drop_oldest(slack);
  own.calls.push_back({fact.key, fact.request, now, {}});
}

void AnsweredCalls::apply(const CallAnswered& fact) {
  const Record* const record = find(fact.user, fact.key);
  if (record == nullptr || !record->answer.empty()) return;
  OfUser& own = users_.at(fact.user);
  const auto call = own.calls.begin() + (record - own.calls.data());
  if (fact.answer.empty()) {
    own.calls.erase(call);
    return;
  }
  call->answer = fact.answer;
  own.bytes += fact.answer.size();
  std::size_t count = 0;
  for (std::size_t bytes = own.bytes; bytes > most_bytes_of_user && count + 1 < own.calls.size();)
    bytes -= own.calls[count++].answer.size();
  own.drop_oldest(count);
}

void AnsweredCalls::expire(core::Time now) {
  for (auto& [user, own] : users_) {
    const auto kept = std::ranges::lower_bound(own.calls, now - lifetime, {}, &Record::time);
    own.drop_oldest(static_cast<std::size_t>(kept - own.calls.begin()));
  }
  std::erase_if(users_, [](const auto& user) { return user.second.calls.empty(); });
}

const AnsweredCalls::Record* AnsweredCalls::find(const std::string& user,
                                                 const core::Digest& key) const {
  const auto own = users_.find(user);
  if (own == users_.end()) return nullptr;
  const std::vector<Record>& calls = own->second.calls;
  const auto found = std::find_if(calls.rbegin(), calls.rend(),
                                  [&](const Record& call) { return call.key == key; });
  return found == calls.rend() ? nullptr : &*found;
}

}  // namespace nexa::daemon
