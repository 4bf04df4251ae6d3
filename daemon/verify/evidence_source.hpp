#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/os/posix_file.hpp"
#include "core/result.hpp"
#include "daemon/events/event_sink.hpp"
#include "daemon/events/keys.hpp"
#include "daemon/tasks/stored_result.hpp"
#include "daemon/verify/evidence.hpp"
#include "journal/checkpoint.hpp"

namespace nexa::daemon {

/// An archive that was made, and open, though its name is gone.
struct MadeArchive {
  EvidenceArchive archive;
  base::FileDescriptor file;
  std::uint64_t bytes = 0;
  std::string verifier;  ///< the coordinator's public key, as `nexa attest verify` takes it
};

/// All that the archive of an accepted job is made from, so that it can be made by another thread
/// than the host's.
class EvidenceSource {
 public:
  /// Signs the ledger as it is, so that receipts can be made of it. Errors: those of that; of
  /// reading what replicas have left.
  static core::Result<EvidenceSource> collect(EventSink& events, const Keys& keys,
                                              const JobRecord& job);

  /// Adds the values of the job's variables. Errors: those of `read_environment`.
  core::Result<void> disclose_environment(const StateFolder& state, const JobRecord& job);

  /// One pass over the outputs, and one over the ledger for each receipt. Errors: those of
  /// `StoredResult::find_intact`, of `write_evidence_archive` and of proving entries.
  [[nodiscard]] core::Result<MadeArchive> make() const;

 private:
  EvidenceSource() = default;
  [[nodiscard]] core::Result<void> add_receipts(JobEvidence& evidence) const;

  JobEvidence evidence_;
  StoredResult stored_;
  std::string work_;  ///< below which a folder of its own is made
  std::string journal_;
  std::vector<std::uint64_t> entries_;
  journal::SignedCheckpoint checkpoint_;
  std::string coordinator_key_file_;
};

}  // namespace nexa::daemon
