#pragma once

#include <string>

#include "core/bytes/digest.hpp"

namespace nexa::formats {

/// Runs the built-in control kernels on data generated from `seed`: dense algebra, integer
/// arithmetic, hashing, compression and memory patterns. Returns one line per kernel, its name and
/// a checksum.
///
/// Every correct machine returns the same text, whatever its instruction set, byte order and
/// library versions. Nodes of other releases must too, so a change needs a new command name (see
/// `protocol/control_job.hpp`). Takes some ten milliseconds and 20 MiB. Thread-safe.
std::string run_control_kernels(const core::Digest& seed);

}  // namespace nexa::formats
