#include "ledger/accounts/statement.hpp"

#include <array>
#include <cstddef>

namespace nexa::ledger {

namespace {

constexpr std::array<std::string_view, 5> event_names{"transferred", "reserved", "posted", "voided",
                                                      "expired"};
static_assert(event_names.size() == static_cast<std::size_t>(StatementEvent::expired) + 1);

}  // namespace

std::string_view name(StatementEvent event) {
  return event_names[static_cast<std::size_t>(event)];
}

}  // namespace nexa::ledger
