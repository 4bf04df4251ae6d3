#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "isolation/native/stage.hpp"

namespace nexa::isolation::native {

/// Something that a plain job can do and a replica's view cannot. It stops the script.
struct Refusal {
  enum class Kind : char {
    write = 'w',
    new_directory = 'd',
    job_scratch = 's',    ///< see `JobScratch`
    changed_input = 'i',  ///< see `LargeInputs`
    // These have a message. Only checks record the first two.
    container = 'c',  ///< it needs a run without Landlock
    lost_view = 'v',
    other = 'o',
  };
  Kind kind = Kind::other;
  std::string text;  ///< an absolute path, or a message
};

/// Any node of the replica may call this, with the user's privileges.
void record_refusal(const Stage& stage, std::uint32_t replica, const Refusal& refusal);
std::optional<Refusal> first_refusal(const Stage& stage, std::uint32_t replica);

/// `--nexa-writable=PATH`, quoted for a shell or an `#SBATCH` line.
std::string writable_option(const std::string& path);

}  // namespace nexa::isolation::native
