#pragma once

#include "core/storage/stored_fields.hpp"
#include "validator/checks/array_sample.hpp"
#include "validator/checks/check_history.hpp"
#include "validator/crowd_blame.hpp"
#include "validator/members.hpp"
#include "validator/validator.hpp"

namespace nexa::core {

/// Between two calls of `decide`. It is read into a new validator with the same configuration.
NEXA_STORED_BY_HAND(validator::Validator);
NEXA_STORED_BY_HAND(validator::CrowdBlame);
NEXA_STORED_BY_HAND(validator::Lottery);
NEXA_STORED_BY_HAND(validator::Quarantine);
NEXA_STORED_BY_HAND(validator::ReplicaVerdict);
NEXA_STORED_BY_HAND(validator::checks::Finding);
NEXA_STORED_BY_HAND(validator::checks::CheckHistory);
NEXA_STORED_BY_HAND(validator::checks::ArraySample);

}  // namespace nexa::core
