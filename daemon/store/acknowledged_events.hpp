#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "base/os/storage.hpp"
#include "daemon/store/state_folder.hpp"

namespace nexa::daemon {

/// The number of durable events, in a file of its own. Without it, an event log that has lost its
/// end would look like one whose last write was interrupted.
///
/// It is written after each commit and never synced, so it can be too low but not too high.
class AcknowledgedEvents {
 public:
  /// Zero if it is unknown, or if the event log is a copy, which may be older.
  static std::uint64_t read(base::Storage& storage, const StateFolder& state);

  AcknowledgedEvents(base::Storage& storage, const StateFolder& state)
      : storage_(storage), path_(state.acknowledged()) {}
  void write(std::uint64_t events);

 private:
  base::Storage& storage_;
  std::string path_;
  std::unique_ptr<base::StorageFile> file_;
};

}  // namespace nexa::daemon
