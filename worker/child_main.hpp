#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace nexa::worker {

/// The body of a fork server's child: runs the replica of a directory, or tries the sandbox in it.
/// Returns the exit status, or nothing for another mode.
std::optional<int> run_child(std::string_view mode, const std::string& folder);

}  // namespace nexa::worker
