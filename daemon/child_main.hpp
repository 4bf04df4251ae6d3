#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace nexa::daemon {

/// Runs the replica of a folder, or examines its result. The exit status of the process; nothing
/// for another mode.
std::optional<int> run_child(std::string_view mode, const std::string& folder);

}  // namespace nexa::daemon
