#pragma once

#include <vector>

#include "base/yaml/codec.hpp"
#include "core/model/requester.hpp"

namespace nexa::formats {

/// `requesters` of a scenario: a list of groups of users, each with a name of its own.
base::Codec<std::vector<core::RequesterGroup>> requesters_codec();

}  // namespace nexa::formats
