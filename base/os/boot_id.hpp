#pragma once

#include <string>

namespace nexa::base {

/// What names the time since this machine was last started: another text after each start, from
/// `/proc/sys/kernel/random/boot_id`. Empty where the kernel does not say it.
std::string boot_id();

}  // namespace nexa::base
