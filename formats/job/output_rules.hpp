#pragma once

#include <array>
#include <string_view>
#include <vector>

#include "core/model/job_description.hpp"
#include "formats/job/rules.hpp"

namespace nexa::formats::job {

/// The words of `redundancy` in a job, in the order of the validator's values.
inline constexpr std::array<std::string_view, 4> domain_words{"machine", "owner", "rack", "site"};
inline constexpr std::array<std::string_view, 4> host_class_words{"none", "isa", "uarch", "image"};

void check_inputs(const core::JobDescription& job, std::vector<Problem>& found);
void check_outputs(const core::JobDescription& job, std::vector<Problem>& found);

}  // namespace nexa::formats::job
