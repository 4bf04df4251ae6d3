#pragma once

#include <string>
#include <string_view>

namespace nexa::formats {

/// What decides the last bits of a machine's floating-point results.
struct HostTraits {
  std::string architecture;  ///< as `uname -m` prints it
  std::string vendor;        ///< `GenuineIntel`; on Arm the implementer and the part: `0x41-0xd0c`
  std::string flags;         ///< as in `/proc/cpuinfo`
  std::string c_library;     ///< `glibc 2.36`
};

/// `ISA/PROCESSOR/LIBRARY`, such as `x86-64-v3/amd/glibc-2.36`.
std::string host_class_of(const HostTraits& traits);

/// The host class of this machine. It is detected once.
const std::string& detect_host_class();

}  // namespace nexa::formats
