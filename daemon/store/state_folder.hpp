#pragma once

#include <cstdint>
#include <string>

#include "base/crypto/note_key.hpp"
#include "core/ids.hpp"
#include "core/result.hpp"

namespace nexa::daemon {

/// Where a daemon keeps what it must not forget. Nobody else may look into it (mode 0700).
///
///   facts.jsonl    the event log, which is authoritative
///   acknowledged   how many events it had at the last commit
///   log/           its closed segments, until they are archived
///   identity       see `was_restored`
///   clock          see `EventClock`
///   lease/         see `Lease`; only if there is a standby
///   ledger.jsonl   the ledger, derived from it
///   snapshot       the live state after some event
///   history.db     the decided jobs
///   lists.db       an index for job lists and statements, unless PostgreSQL holds it
///   uploads/       results that agents have not finished sending
///   attestations/  N.jsonl: what the nodes signed for job N, once its directory is purged
///   checkpoint     the last signed checkpoint of the ledger, beside what has been signed: signed/
///   keys/          coordinator.key, ledger.key, nodes/NAME.key
///   cache/         inputs by their content
///   images/        files of container images by their digests
///   jobs/N/R/      the folder of replica R of job N, see `ReplicaTask`; R.A of a later attempt A
///   packed/K/N     the same for a small job that has finished, see `JobPack`; K is N / 10,000
///   environments/K/N  the values of the variables of job N, see `read_environment`
///   scratch/       what is unpacked for a moment
///   archives/      of decided jobs, made when somebody asks
///   checks/        see `CheckFiles`
///   receiving/     what nodes of a Slurm cluster are about to hand in
class StateFolder {
 public:
  /// Makes what is missing. Errors: `refused` for a folder that is somebody else's or open to
  /// others; `io`.
  static core::Result<StateFolder> open(std::string path);

  /// Changes nothing. Errors: as above, and `not_found`.
  static core::Result<StateFolder> existing(std::string path);

  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] std::string facts() const { return path_ + "/facts.jsonl"; }
  [[nodiscard]] std::string acknowledged() const { return path_ + "/acknowledged"; }
  [[nodiscard]] std::string identity() const { return path_ + "/identity"; }
  [[nodiscard]] std::string clock_mark() const { return path_ + "/clock"; }
  /// It exists until `conceal_earlier_secrets` has succeeded.
  [[nodiscard]] std::string upgrade_mark() const { return path_ + "/upgrading"; }
  [[nodiscard]] std::string leases() const { return path_ + "/lease"; }
  [[nodiscard]] std::string ledger() const { return path_ + "/ledger.jsonl"; }
  [[nodiscard]] std::string snapshot() const { return path_ + "/snapshot"; }
  [[nodiscard]] std::string history() const { return path_ + "/history.db"; }
  [[nodiscard]] std::string attestations() const { return path_ + "/attestations"; }
  [[nodiscard]] std::string checkpoint() const { return path_ + "/checkpoint"; }
  [[nodiscard]] std::string signed_memory() const { return path_ + "/signed"; }
  [[nodiscard]] std::string cache() const { return path_ + "/cache"; }
  [[nodiscard]] std::string images() const { return path_ + "/images"; }
  [[nodiscard]] std::string archives() const { return path_ + "/archives"; }
  [[nodiscard]] std::string receiving() const { return path_ + "/receiving"; }
  [[nodiscard]] std::string checks() const { return path_ + "/checks"; }
  [[nodiscard]] std::string uploads() const { return path_ + "/uploads"; }
  [[nodiscard]] std::string lists() const { return path_ + "/lists.db"; }
  [[nodiscard]] std::string job(core::JobId job) const;
  [[nodiscard]] std::string jobs() const { return path_ + "/jobs"; }
  [[nodiscard]] std::string packs() const { return path_ + "/packed"; }
  [[nodiscard]] std::string pack(core::JobId job) const;
  [[nodiscard]] std::string environments() const { return path_ + "/environments"; }
  [[nodiscard]] std::string environment(core::JobId job) const;
  [[nodiscard]] std::string staged() const { return path_ + "/staged"; }
  [[nodiscard]] std::string scratch() const { return path_ + "/scratch"; }
  [[nodiscard]] std::string replica(core::JobId job, core::ReplicaId replica,
                                    std::uint32_t attempt) const;
  [[nodiscard]] std::string node_key_file(const std::string& node) const;

  /// The key of that file below `keys/`, which is made where there is none, for the identity
  /// `name`. Errors: those of `base::read_key_file` and `base::write_key_file`.
  [[nodiscard]] core::Result<base::NoteSigner> key(const std::string& file,
                                                   const std::string& name) const;

 private:
  explicit StateFolder(std::string path) : path_(std::move(path)) {}
  std::string path_;
};

}  // namespace nexa::daemon
