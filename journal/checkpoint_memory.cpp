#include "journal/checkpoint_memory.hpp"

#include <memory>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/text/source.hpp"

namespace nexa::journal {

using core::Error;
using core::Result;

Result<CheckpointMemory> CheckpointMemory::open(base::Storage& storage, const std::string& folder) {
  auto lock = storage.open(folder + "/lock", base::Storage::Mode::update);
  if (!lock) {
    Error error = std::move(lock).error();
    if (error.code == core::ErrorCode::not_found) {
      error.message = "directory " + base::in_quotes(folder) + " does not exist";
      error.hint = "create it first, on a disk that is not part of the journal's backup";
    }
    return error;
  }
  if (const auto locked = (*lock)->lock(); !locked) return locked.error();
  return CheckpointMemory(storage, folder, std::move(*lock));
}

std::string CheckpointMemory::path_of(const std::string& origin) const {
  // Any text may be an origin, but not the name of a file.
  return folder_ + '/' + core::to_hex(base::sha256(origin)).substr(0, 32) + ".checkpoint";
}

Result<std::optional<SignedCheckpoint>> CheckpointMemory::last(const std::string& origin) {
  const std::string path = path_of(origin);
  const Result<std::string> bytes = base::read_all(*storage_, path, base::most_note_bytes);
  if (!bytes && bytes.error().code == core::ErrorCode::not_found) {
    return std::optional<SignedCheckpoint>{};
  }
  if (!bytes) return bytes.error();
  Result<SignedCheckpoint> parsed = parse_signed_checkpoint(*bytes, path);
  if (!parsed) return std::move(parsed).error();
  if (parsed->checkpoint.origin != origin) {
    return Error{
        .code = core::ErrorCode::corrupt,
        .message = "the checkpoint has origin " + base::in_quotes(parsed->checkpoint.origin),
        .hint = "expected origin " + base::in_quotes(origin),
        .where = {.file = path, .line = 1, .column = 0}};
  }
  return std::optional<SignedCheckpoint>(std::move(*parsed));
}

Result<void> CheckpointMemory::remember(const SignedCheckpoint& checkpoint) {
  return base::replace_file(*storage_, path_of(checkpoint.checkpoint.origin),
                            to_text(checkpoint.note));
}

Result<SignedCheckpoint> publish_checkpoint(base::Storage& storage, CheckpointMemory& memory,
                                            const std::string& path, const Checkpoint& checkpoint,
                                            const base::NoteSigner& signer, core::Time now) {
  if (signer.key().algorithm() != base::NoteAlgorithm::ed25519) {
    return Error{
        .code = core::ErrorCode::invalid_argument,
        .message = "the key of " + base::in_quotes(signer.key().name()) + " is a witness key",
        .hint = "sign with the log's own key",
        .where = {}};
  }
  SignedCheckpoint made{checkpoint, {to_text(checkpoint), {}}};
  made.note.signatures.push_back(base::sign_note(signer, made.note.text, now));
  if (const auto kept = memory.remember(made); !kept) return kept.error();
  const auto published = base::replace_file(storage, path, to_text(made.note));
  if (!published) return published.error();
  return made;
}

}  // namespace nexa::journal
