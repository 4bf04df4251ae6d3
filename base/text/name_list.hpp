#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

namespace nexa::base {

/// The names that a host list stands for, in its order: `login,n[01-03,7]` is login, n01, n02, n03
/// and n7. Numbers are padded as the first of a range is, and the last of several brackets runs
/// fastest, as in Slurm. Each name is one of `name()`. Errors are `invalid_argument`: what is no
/// host list, a range that runs backwards, more than `most` names.
core::Result<std::vector<std::string>> expand_names(std::string_view list, std::size_t most);

/// A host list that stands for these names, in their order. Neighbours that differ in their last
/// digits only share a bracket: n1, n2, n3 and n7 are `n[1-3,7]`.
std::string compress_names(std::span<const std::string_view> names);

}  // namespace nexa::base
