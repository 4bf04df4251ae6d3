#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "core/model/job_description.hpp"
#include "formats/job/rules.hpp"

namespace nexa::formats::job {

/// Why `text` cannot be handed to a program: not UTF-8, a NUL byte, or longer than `most_bytes`.
/// `what` begins the message. The problem has no pointers.
std::optional<Problem> text_problem(std::string_view text, std::size_t most_bytes,
                                    std::string_view what);

/// The same for text that is shown on one line: no control characters and no tabs either.
std::optional<Problem> line_problem(std::string_view text, std::size_t most_bytes,
                                    std::string_view what);

void check_environment(const core::JobDescription& job, std::vector<Problem>& found);
void check_slurm(const core::JobDescription& job, std::vector<Problem>& found);
void check_tags(const core::JobDescription& job, std::vector<Problem>& found);

}  // namespace nexa::formats::job
