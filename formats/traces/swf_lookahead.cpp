#include "formats/traces/swf_lookahead.hpp"

namespace nexa::formats {

void SwfLookahead::start(const char* begin, const char* end, bool with_details) {
  records_.clear();
  // Runs in `finish` if no thread can be started.
  behind_ = std::async(std::launch::async | std::launch::deferred, [=, this] {
    const char* at = begin;
    // Local, because the members share a cache line with the counters of the reader.
    std::vector<SwfRecord> records = std::move(records_);
    while (at != end) {
      const char* const behind = scan_clean_swf_line(at, records.emplace_back(), with_details);
      if (behind == nullptr) {
        records.pop_back();
        break;
      }
      at = behind;
    }
    records_ = std::move(records);
    return at;
  });
}

SwfLookahead::Scanned SwfLookahead::finish() {
  const char* const behind = behind_.get();
  return {records_, behind};
}

}  // namespace nexa::formats
