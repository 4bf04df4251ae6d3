#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <utility>

namespace nexa::daemon {

/// The latest server-sent events. A follower is only a position in it, so that a slow one costs no
/// memory. IDs increase, also across restarts of nexad.
class EventRing {
 public:
  struct Follower {
    std::string user;
    bool is_admin = false;
    std::uint64_t last = 0;  ///< the ID up to which it has all events
  };

  /// Events up to `last` are unknown.
  explicit EventRing(std::uint64_t last, std::size_t most_bytes = std::size_t{16} << 20)
      : dropped_(last), most_bytes_(most_bytes) {}

  [[nodiscard]] std::uint64_t last() const {
    return events_.empty() ? dropped_ : events_.back().id;
  }

  /// `reader`: the only user who may see it besides administrators; empty: all.
  void add(std::uint64_t id, const std::string& type, std::string reader, const std::string& data) {
    events_.push_back({id, std::move(reader), text_of(id, type, data)});
    bytes_ += events_.back().text.size();
    while (bytes_ > most_bytes_) {
      bytes_ -= events_.front().text.size();
      dropped_ = events_.front().id;
      events_.pop_front();
    }
  }

  /// About `bytes` of what the follower has not seen. If events were dropped since its last one, it
  /// gets `reset` instead and goes on from the newest.
  std::string take(Follower& follower, std::size_t bytes) const {
    if (follower.last < dropped_ || follower.last > last()) {
      follower.last = last();
      return text_of(last(), "reset", "{}");
    }
    std::string text;
    auto event = std::partition_point(events_.begin(), events_.end(),
                                      [&](const Event& one) { return one.id <= follower.last; });
    for (; event != events_.end() && text.size() < bytes; ++event) {
      if (follower.is_admin || event->reader.empty() || event->reader == follower.user)
        text += event->text;
      follower.last = event->id;
    }
    return text;
  }

  static std::string text_of(std::uint64_t id, const std::string& type, const std::string& data) {
    return "event: " + type + "\nid: " + std::to_string(id) + "\ndata: " + data + "\n\n";
  }

 private:
  struct Event {
    std::uint64_t id = 0;
    std::string reader;
    std::string text;
  };

  std::deque<Event> events_;
  std::uint64_t dropped_;
  std::size_t most_bytes_;
  std::size_t bytes_ = 0;
};

}  // namespace nexa::daemon
