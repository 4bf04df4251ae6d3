#pragma once

#include <nlohmann/json.hpp>
#include <span>

#include "daemon/api/named_checks.hpp"
#include "daemon/verify/check_lineage.hpp"

namespace nexa::daemon {

/// The outcome of a job that has used a wrong file. It is never stored, since it follows from the
/// checks of other jobs.
inline constexpr const char* derived_outcome = "derived";

/// What the answer to one call says about checks. Every outcome that a user sees comes from here.
class CheckRows {
 public:
  /// `call` must outlive this.
  explicit CheckRows(const Call& call);

  nlohmann::ordered_json of_run(const CheckRecord& check);
  nlohmann::ordered_json of_task(const CheckedTask& task, bool with_details);
  [[nodiscard]] CheckLineage& lineage() { return lineage_; }

 private:
  void inherit(nlohmann::ordered_json& row, std::span<const CheckRecord> runs);

  const Call& call_;
  CheckLineage lineage_;
};

/// Whether a row says `confirmed` or `partly`.
bool is_reproduced(const nlohmann::ordered_json& row);

/// The run that says most about the job's result.
const CheckRecord& decisive_run(const CheckedTask& task);

}  // namespace nexa::daemon
