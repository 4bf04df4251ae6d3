#include "cli/ledger/signing.hpp"

#include <cstdio>

#include "base/crypto/key_file.hpp"
#include "base/crypto/secrets.hpp"
#include "base/text/words.hpp"

namespace nexa::cli {
namespace {

void warn(const std::string& text, const GlobalOptions& options) {
  if (!options.quiet) base::print_note("warning", text);
}

}  // namespace

void protect_private_keys(const GlobalOptions& options) {
  for (const std::string& warning : base::protect_secrets()) warn(warning, options);
}

void warn_if_not_locked(const base::NoteSigner& signer, const GlobalOptions& options) {
  if (signer.signing_key().is_locked()) return;
  warn("cannot keep the key out of swap; raise the locked memory limit (ulimit -l)", options);
}

core::Result<base::NoteSigner> load_signer(const std::string& path, const GlobalOptions& options) {
  protect_private_keys(options);
  core::Result<base::NoteSigner> signer = base::read_key_file(path);
  if (signer) warn_if_not_locked(*signer, options);
  return signer;
}

core::Result<base::NoteSigner> load_document_signer(const std::string& path,
                                                    const GlobalOptions& options) {
  core::Result<base::NoteSigner> signer = load_signer(path, options);
  if (!signer || signer->key().algorithm() == base::NoteAlgorithm::ed25519) return signer;
  return core::Error{.code = core::ErrorCode::invalid_argument,
                     .message = "the key of '" + signer->key().name() + "' is a witness key",
                     .hint =
                         "witness keys sign only checkpoints; generate a general-purpose key with "
                         "'nexa key new' without --witness",
                     .where = {.file = path, .line = 0, .column = 0}};
}

}  // namespace nexa::cli
