#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace nexa::daemon {

/// What nexad starts itself for, as the first word of its command line.
inline constexpr std::string_view examine_result_mode = "--examine-result";

/// Runs the replica of a folder, or examines its result. The exit status of the process; nothing
/// for another mode.
std::optional<int> run_child(std::string_view mode, const std::string& folder);

}  // namespace nexa::daemon
