#pragma once

#include "core/storage/stored_fields.hpp"
#include "validator/members.hpp"
#include "validator/validator.hpp"

namespace nexa::core {

/// Between two calls of `decide`. It is read into a new validator with the same configuration.
NEXA_STORED_BY_HAND(validator::Validator);
NEXA_STORED_BY_HAND(validator::Lottery);
NEXA_STORED_BY_HAND(validator::Quarantine);
NEXA_STORED_BY_HAND(validator::ReplicaVerdict);

}  // namespace nexa::core
