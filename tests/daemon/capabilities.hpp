#pragma once

#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <sstream>
#include <string>
#include <utility>

#include "tests/base/scratch.hpp"
#include "tests/paths.hpp"

namespace nexa::daemon::testing {

/// What `docs/admin/slurm.md` tells administrators to leave nexad that is root, as bits.
inline std::uint64_t capabilities_of_unit() {
  constexpr std::array<std::pair<const char*, unsigned>, 5> known{
      {{"CAP_CHOWN", CAP_CHOWN},
       {"CAP_KILL", CAP_KILL},
       {"CAP_SETGID", CAP_SETGID},
       {"CAP_SETUID", CAP_SETUID},
       {"CAP_SYS_ADMIN", CAP_SYS_ADMIN}}};
  const std::string text =
      base::testing::bytes_of(test_paths::source_dir() + "/docs/admin/slurm.md");
  const std::string key = "\nCapabilityBoundingSet=";
  const std::size_t begin = text.find(key);
  if (begin == std::string::npos) return 0;
  std::istringstream names(text.substr(begin + key.size(), text.find('\n', begin + 1) - begin));
  std::uint64_t bits = 0;
  for (std::string name; names >> name;) {
    for (const auto& [one, number] : known) {
      if (name == one) bits |= std::uint64_t{1} << number;
    }
  }
  return bits;
}

/// Leaves this process, which is root, no others than these capabilities, also for programs that it
/// starts.
inline bool keep_capabilities(std::uint64_t bits) {
  for (unsigned each = 0; ::prctl(PR_CAPBSET_READ, each) >= 0; ++each) {
    if ((bits >> each & 1U) == 0 && ::prctl(PR_CAPBSET_DROP, each) != 0) return false;
  }
  __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
  std::array<__user_cap_data_struct, 2> kept{};
  if (::syscall(SYS_capget, &header, kept.data()) != 0) return false;
  for (std::size_t half = 0; half < kept.size(); ++half) {
    kept[half].permitted &= static_cast<std::uint32_t>(bits >> 32 * half);
    kept[half].effective = kept[half].permitted;
  }
  return ::syscall(SYS_capset, &header, kept.data()) == 0;
}

}  // namespace nexa::daemon::testing
