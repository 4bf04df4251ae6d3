#pragma once

#include <string>
#include <string_view>

#include "base/text/command_doc.hpp"

// Manual pages in roff.

namespace nexa::base {

/// `nexa-sim-run` for `nexa sim run`.
std::string man_page_name(const CommandDoc& command);

std::string command_man_page(const CommandDoc& command, int section, std::string_view version,
                             std::string_view see_also);

/// A page of section 5, from the Markdown tables of `field_reference`.
std::string file_man_page(const std::string& name, std::string_view summary,
                          const std::string& reference, std::string_view version);

}  // namespace nexa::base
