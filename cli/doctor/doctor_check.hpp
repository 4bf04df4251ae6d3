#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "core/time.hpp"

namespace nexa::cli {

/// How something on this machine stands.
enum class Health : std::uint8_t {
  ok,
  warning,  ///< works, and deserves a look
  problem,
  skipped,  ///< has no meaning on this machine
};

/// `ok`, `warning`, `problem`, `skipped`.
const char* to_string(Health health);

struct Finding {
  Health health = Health::ok;
  std::string found;
  std::string mend;  ///< what to do; empty where there is nothing to do
};

/// The error's message and hint as a problem.
Finding problem_of(const core::Error& error);

/// One thing that `nexa doctor` looks at, which it must not change.
struct Check {
  std::string name;
  std::function<Finding()> look;
};

/// Looks at all of them at once, each in a process of its own: whatever a check waits for, be it a
/// daemon, a name server or a disk of the network, it has ended after `longest`. This process must
/// not have threads.
std::vector<Finding> run_checks(const std::vector<Check>& checks, core::Duration longest);

}  // namespace nexa::cli
