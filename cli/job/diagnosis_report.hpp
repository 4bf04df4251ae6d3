#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "cli/common/answer.hpp"

/// The findings of a verdict, for a person. Each text is empty if the verdict has none.
namespace nexa::cli {

/// How the job was submitted, and so in which form a remedy is shown.
enum class SubmittedBy : std::uint8_t { job_file, sbatch, srun };

/// Whether the diagnosis concerns the job itself: it has no verdict, or its replicas agreed
/// although a timestamp or the like varies. Otherwise a node was outvoted, and the job needs no
/// change.
bool needs_a_change(const Answered& verdict);

/// Which files differ between replicas and which agree, why, and what to change.
std::string diagnosis_text(const Answered& verdict, SubmittedBy form);

/// The differing files and their likely causes, on one line.
std::string diagnosis_line(const Answered& verdict);

/// For a job without a verdict: the command that fetches the outputs of a replica.
std::string replica_outputs_text(const Answered& verdict);

/// The parts of an accepted result that were not compared, a line each; for a native job of sbatch,
/// also those that were. `has_lines` is that of `excused_text`.
std::string unverified_text(const Answered& verdict, bool has_lines = false);

/// The warnings about an accepted result, each with its hint.
std::string warnings_text(const Answered& verdict);

/// A hint that begins with `purpose`. What is to be pasted starts in the first column.
std::string suggestion_text(const Answered& suggestion, SubmittedBy form, std::string_view purpose);

}  // namespace nexa::cli
