#include "daemon/state/values_concealed.hpp"

#include <ranges>

#include "daemon/state/job_record.hpp"

namespace nexa::daemon {

void ValuesConcealed::apply_to(JobRecord& record) const {
  record.handling.salt = salt;
  record.handling.concealed = names;
  record.handling.was_concealed_later = true;
  for (auto& [name, value] : record.description.environment) {
    for (const auto& [concealed, digest] : std::views::zip(names, digests)) {
      if (concealed == name) value = digest;
    }
  }
  record.plan.contract = contract_with(
      record.plan.contract, without_values(record.description, record.handling).environment);
  record.plan.contract_digest = contract;
  auto failure = failures.begin();
  for (ReplicaRecord& replica : record.replicas) {
    if (replica.lost && failure != failures.end()) replica.lost->message = *failure++;
  }
}

}  // namespace nexa::daemon
