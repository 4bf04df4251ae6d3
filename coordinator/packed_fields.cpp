#include "core/storage/packed_fields.hpp"

#include "coordinator/members.hpp"

namespace nexa::core {

NEXA_PACKABLE(coordinator::Contract);
NEXA_PACKABLE(coordinator::PaidJob);

}  // namespace nexa::core
