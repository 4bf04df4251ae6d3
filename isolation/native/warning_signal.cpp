#include "isolation/native/warning_signal.hpp"

#include <cctype>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include "base/os/portable.hpp"

namespace nexa::isolation::native {

core::Duration WarningSignal::delay(core::Duration limit) const {
  // slurmctld checks every 30 s, so a short job escapes a signal that is due from its start.
  return limit > before ? limit - before : core::seconds(30);
}

std::optional<WarningSignal> parse_warning_signal(std::string text) {
  for (char& c : text) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  WarningSignal warning;
  if (const std::size_t colon = text.find(':'); colon != std::string::npos) {
    warning.is_for_script = text.find('B') < colon;
    text.erase(0, colon + 1);
  }
  if (const std::size_t at = text.find('@'); at != std::string::npos) {
    // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): sbatch has accepted it.
    warning.before = core::seconds(std::atoi(&text[at + 1]));
    text.erase(at);
  }
  if (text.starts_with("SIG")) text.erase(0, 3);
  for (warning.number = 1; warning.number < NSIG; ++warning.number) {
    const char* const name = base::signal_name(warning.number);
    if (text == std::to_string(warning.number) || (name != nullptr && text == name)) return warning;
  }
  return std::nullopt;
}

}  // namespace nexa::isolation::native
