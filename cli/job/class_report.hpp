#pragma once

#include <string>

#include "cli/job/diagnosis_report.hpp"

namespace nexa::cli {

/// What a verdict says about unlike hardware and about a check that did not run. Often nothing.
std::string host_class_text(const Answered& verdict, SubmittedBy form);

}  // namespace nexa::cli
