#include "core/storage/packed_fields.hpp"

#include "validator/members.hpp"

namespace nexa::core {

NEXA_PACKABLE(validator::JobRecord);

}  // namespace nexa::core
