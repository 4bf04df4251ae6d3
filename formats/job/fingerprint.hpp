#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/model/job_description.hpp"

namespace nexa::formats::job {

/// What identifies a job, by parts. It is derived from the canonical form, which is also what the
/// replicas attest in the job's contract. A key counts for the result unless its declaration says
/// otherwise.
class Fingerprint {
 public:
  enum class Scope : std::uint8_t {
    result,  ///< what decides the result and how it is verified
    whole,   ///< also limits, prices and placement
  };

  /// `job` names other jobs by ID. `index` is ignored without an array.
  Fingerprint(const core::JobDescription& job, std::uint32_t index);

  /// The names of the parts that differ, such as `'script'` and `the input 'reads.fq'`.
  [[nodiscard]] std::vector<std::string> changes_since(const Fingerprint& earlier,
                                                       Scope scope) const;

 private:
  using Parts = std::map<std::string, std::string>;

  void add_earlier_jobs(const core::JobDescription& job);

  Parts result_;
  Parts scheduling_;
  std::string tables_;  ///< of gathered arrays; a job of release 0.3 has none
};

}  // namespace nexa::formats::job
