#include "daemon/store/acknowledged_events.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <utility>

#include "daemon/store/checked_file.hpp"
#include "daemon/store/state_identity.hpp"

namespace nexa::daemon {

std::uint64_t AcknowledgedEvents::read(base::Storage& storage, const StateFolder& state) {
  if (was_restored(state)) return 0;
  const std::string text = base::read_all(storage, state.acknowledged(), 4096).value_or("");
  const std::string digits = parse_checked_text(text, state.acknowledged()).value_or("");
  return text == checked_text(digits) ? std::strtoull(digits.c_str(), nullptr, 10) : 0;
}

void AcknowledgedEvents::write(std::uint64_t events) {
  if (!file_) {
    auto opened = storage_.open(path_, base::Storage::Mode::update);
    if (!opened) return;
    file_ = std::move(*opened);
  }
  static_cast<void>(
      base::write_all(*file_, 0, checked_text(fmt::format("{:020}\n", events))).has_value());
}

}  // namespace nexa::daemon
