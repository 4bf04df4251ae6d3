#include "formats/traces/swf_lookahead.hpp"

namespace nexa::formats {

void SwfLookahead::start(const char* begin, const char* end, bool with_details) {
  records_.clear();
  // Runs in `finish` if no thread can be started.
  behind_ = std::async(std::launch::async | std::launch::deferred, [=, this] {
    const char* at = begin;
    SwfRecord record;
    while (at != end) {
      const char* const behind = scan_clean_swf_line(at, record, with_details);
      if (behind == nullptr) break;
      records_.push_back(record);
      at = behind;
    }
    return at;
  });
}

SwfLookahead::Scanned SwfLookahead::finish() {
  const char* const behind = behind_.get();
  return {records_, behind};
}

}  // namespace nexa::formats
