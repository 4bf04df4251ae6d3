#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

namespace nexa::daemon {

/// What the result of a native replica covers, from its summary in the directory `outputs`:
/// `{"files": [the first names], "file_count": N}`.
nlohmann::ordered_json compared_files(const std::string& outputs);

/// How the standard outputs of two replicas differ: `{"differing_lines": N, "order_differs": …,
/// "truncated": …, "lines": [{"line": 3, "texts": […, …]}]}`, with the first few such lines.
nlohmann::ordered_json printed_differences(const std::string& first, const std::string& second);

}  // namespace nexa::daemon
