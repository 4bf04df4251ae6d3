#pragma once

#include <string>
#include <string_view>

#include "core/result.hpp"

namespace nexa::cli {

/// The `--format` with which sinfo lists nodes for `node_entries`.
inline constexpr const char* inventory_format = "%N|%c|%m|%G|%f";

/// The entries under `nodes:` of a cluster file, with identical nodes joined. Tier, owner, site and
/// rack come from the features `nexa_tier_*` and so on. Without them, the tier follows from the
/// GPUs, and the owner is `owner`. Errors: `corrupt`; `not_found` if there is no node.
core::Result<std::string> node_entries(std::string_view sinfo, const std::string& owner);

}  // namespace nexa::cli
