#pragma once

#include <future>
#include <span>
#include <vector>

#include "formats/traces/swf_line.hpp"

namespace nexa::formats {

/// Scans SWF lines on another thread, while the reader handles those before them.
class SwfLookahead {
 public:
  struct Scanned {
    std::span<const SwfRecord> records;
    const char* behind = nullptr;  ///< their last line
  };

  /// The range holds whole lines, as `scan_clean_swf_line` needs them, and must not change until
  /// `finish` has returned or this object is destroyed.
  void start(const char* begin, const char* end, bool with_details);
  /// The records up to the first line that is not clean. They are valid until the next `start`.
  Scanned finish();

 private:
  std::vector<SwfRecord> records_;
  std::future<const char*> behind_;  ///< last, so that its destructor waits for the thread first
};

}  // namespace nexa::formats
