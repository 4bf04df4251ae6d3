#include "base/os/boot_id.hpp"

#include "base/os/read_file.hpp"

namespace nexa::base {

std::string boot_id() {
  constexpr std::size_t longest = 64;
  const auto text = read_file("/proc/sys/kernel/random/boot_id", longest);
  return text ? text->substr(0, text->find('\n')) : std::string();
}

}  // namespace nexa::base
