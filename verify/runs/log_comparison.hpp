#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "isolation/observe/trace.hpp"

namespace nexa::verify::runs {

/// A text without what Slurm and nexapod add, and without what `ls -l` shows of private copies.
std::string without_additions(std::string text, const isolation::observe::JobTrace& trace);

/// What is known of the parts that `observe::read_log` has left out of two logs.
enum class Middles : std::uint8_t { absent, equal, different, unknown };
Middles compare_middles(std::string_view a, std::string_view b);

}  // namespace nexa::verify::runs
