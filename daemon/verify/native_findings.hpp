#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

namespace nexa::daemon {

/// How much of each log of a native replica nexad keeps. Its user gets all of it.
inline constexpr std::uint64_t native_log_bytes = std::uint64_t{16} << 20;

/// What the result of a native replica covers, from its summary in the directory `outputs`:
/// `{"files": [the first names], "file_count": N}`.
nlohmann::ordered_json compared_files(const std::string& outputs);

/// How the standard outputs of two replicas differ: `{"differing_lines": N, "order_differs": …,
/// "truncated": …, "lines": [{"line": 3, "texts": […, …]}]}`, with the first few such lines.
nlohmann::ordered_json printed_differences(const std::string& first, const std::string& second);

}  // namespace nexa::daemon
