#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "core/storage/stored.hpp"
#include "validator/config.hpp"
#include "validator/fact.hpp"

namespace nexa::validator {

struct VoteCounts {
  std::uint64_t compared = 0;  ///< results that were compared with another one
  std::uint64_t lost = 0;      ///< of those, the outvoted ones
};

/// Two machines whose results for one job differed.
struct Mismatch {
  std::uint32_t first = 0;
  std::uint32_t second = 0;
  bool first_lost = false;  ///< a vote decided against `first`
  bool trusted = false;     ///< both are of the trusted tier
  core::Time time{};
  std::uint64_t compared_before = 0;  ///< of the family, at a lost vote
  VoteCounts all_before{};            ///< see `FamilyBook::votes`
};

/// The results of one machine in a labelled family, since its first loss there.
struct LabelledTally {
  std::uint32_t machine = 0;
  std::uint32_t compared = 0;
  std::uint32_t lost = 0;
  bool is_kept_off = false;
};

/// How the results of a family depend on the host class.
struct ClassEvidence {
  static constexpr std::uint32_t divergences_needed = 3;
  struct LeftOut {
    core::HostClassId host_class;
    HostClassRule level = HostClassRule::none;  ///< classes that are alike at it are left out too
  };

  HostClassRule pairing = HostClassRule::none;  ///< the level at which their last bits differ
  core::Time paired_until{};
  core::JobId learned_from{};
  bool have_agreed = false;       ///< unlike classes, once, at least within rounding
  std::uint32_t divergences = 0;  ///< jobs with a host class rule on which they were far apart
  bool is_far = false;            ///< while it is paired, see `ClassDifferences`
  std::vector<LeftOut> left_out;  ///< likewise

  /// The results of a job have followed the class, at this level.
  void pair_by(HostClassRule level, core::JobId job, core::Time now, core::Duration memory);
  /// As a chaotic model does, which amplifies the last bits.
  [[nodiscard]] bool diverge() const { return !have_agreed && divergences >= divergences_needed; }
};

/// The record of one submitter's jobs with the same program.
struct Family {
  core::Time last_seen{};
  std::uint64_t compared = 0;    ///< results that were compared with another one
  std::uint64_t lost = 0;        ///< of those, the outvoted ones
  std::uint64_t agreed = 0;      ///< jobs whose replicas reached a quorum
  std::uint64_t disagreed = 0;   ///< jobs of which no two replicas agreed
  std::uint32_t agreed_run = 0;  ///< jobs in a row without a mismatch
  core::Time nondeterministic_until{};
  core::Time crashes_until{};  ///< a job failed on several nodes: failures count against no node
  std::vector<Mismatch> mismatches;
  std::vector<LabelledTally> tallies;
  std::uint32_t arbiters_agreed = 0;  ///< conflicts in which two trusted nodes agreed
  bool arbiters_differed = false;     ///< once, on a job that was accepted
  ClassEvidence classes;

  [[nodiscard]] LabelledTally* tally_of(std::uint32_t machine);
  [[nodiscard]] bool is_nondeterministic(core::Time now) const {
    return now < nondeterministic_until;
  }
  /// At least ten jobs have reached a quorum, and at most one in twenty has not.
  [[nodiscard]] bool has_record_of_agreement() const {
    return agreed >= 10 && 20 * disagreed <= agreed;
  }
  /// Keeps the latest mismatches, one for each pair of machines.
  void note(const Mismatch& mismatch);
};

struct SubmitterRecord {
  core::Time last_seen{};
  std::uint64_t spent_ppm = 0;          ///< of the check budget, in millionths of a replica
  std::vector<std::uint32_t> kept_off;  ///< machines
  std::map<ProgramId, Family> families;
};

/// Submitters, their job families, and the budget that caps the checks they can cause. Memory is
/// bounded per submitter: the least recently used family is dropped.
class FamilyBook {
 public:
  explicit FamilyBook(const ValidatorConfig& config) : config_(config) {}

  /// Each job restores a part of its submitter's budget.
  void job_submitted(core::UserId submitter, core::Time now);
  /// Creates the record if necessary. The reference is valid until the next call.
  Family& family(core::UserId submitter, ProgramId program, core::Time now);
  [[nodiscard]] const Family* find(core::UserId submitter, ProgramId program) const;
  [[nodiscard]] const SubmitterRecord* find(core::UserId submitter) const;

  /// Replicas of check work that the submitter can still cause.
  [[nodiscard]] std::uint32_t budget_of(core::UserId submitter) const;
  /// May overdraw the budget.
  void charge(core::UserId submitter, std::uint32_t replicas);
  void refund(core::UserId submitter, std::uint32_t replicas);

  void set_kept_off(core::UserId submitter, std::uint32_t machine, bool kept_off);
  /// Of all families without a label, under the rule set `lottery`.
  [[nodiscard]] VoteCounts& votes() { return votes_; }
  [[nodiscard]] const VoteCounts& votes() const { return votes_; }

  /// Drops families and submitters that were idle for `evidence_memory`.
  void forget_idle(core::Time now);

  [[nodiscard]] std::map<core::UserId, SubmitterRecord>& submitters() { return submitters_; }
  [[nodiscard]] const std::map<core::UserId, SubmitterRecord>& submitters() const {
    return submitters_;
  }

 private:
  template <class>
  friend struct core::Stored;

  const ValidatorConfig& config_;
  std::map<core::UserId, SubmitterRecord> submitters_;
  VoteCounts votes_;
};

/// `now + length`, or `core::never` if that would overflow.
constexpr core::Time later(core::Time now, core::Duration length) {
  return length >= core::never - now ? core::never : now + length;
}

}  // namespace nexa::validator
