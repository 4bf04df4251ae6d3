#pragma once

#include <string>
#include <string_view>

namespace nexa::core {

/// Rewrites a number as JSON and YAML writers spell it (`1e-06`, `3600.`, `.5`, `2.0`) in plain
/// digits (`0.000001`, `3600`, `0.5`, `2`), exactly. Any other text comes back unchanged, for the
/// caller to reject: that includes a leading zero or plus sign, and exponents beyond ±999.
std::string plain_decimal(std::string_view text);

}  // namespace nexa::core
