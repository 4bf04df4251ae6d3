#include "cli/ledger/ledger_sign.hpp"

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/os/atomic_file.hpp"
#include "base/os/line_reader.hpp"
#include "base/os/read_file.hpp"
#include "base/text/words.hpp"
#include "cli/common/errors.hpp"
#include "cli/ledger/ledger_inputs.hpp"
#include "cli/ledger/ledger_report.hpp"
#include "cli/ledger/signing.hpp"
#include "formats/results/output_guard.hpp"
#include "journal/checkpoint_memory.hpp"
#include "journal/ledger_audit.hpp"
#include "journal/ledger_opening.hpp"
#include "journal/ledger_walk.hpp"
#include "journal/witness.hpp"

namespace nexa::cli {
namespace {

using core::Error;
using core::ErrorCode;
using core::Result;
using Json = nlohmann::ordered_json;

Error wrong(ErrorCode code, const std::string& file, std::string message, std::string hint) {
  return {.code = code,
          .message = std::move(message),
          .hint = std::move(hint),
          .where = {.file = file, .line = 0, .column = 0}};
}

std::string beside(const std::string& journal) {
  return journal.substr(0, journal.rfind('/') + 1) + "checkpoint";
}

/// The journal, held still: nobody may write it, and its bytes are on disk.
Result<std::unique_ptr<base::StorageFile>> hold(const std::string& journal) {
  auto file = base::posix_storage().open(journal, base::Storage::Mode::read);
  if (!file) return file;
  if (const auto locked = (*file)->lock(); !locked) {
    Error error = locked.error();
    if (error.code == ErrorCode::conflict) {
      error.hint = "the process that writes the journal also signs it; stop it to sign manually";
    }
    return error;
  }
  if (const auto synced = (*file)->sync(); !synced) return synced.error();
  return file;
}

/// What the journal must continue: the last checkpoint that was signed here, and the one that is
/// published.
Result<journal::LedgerEvidence> earlier_checkpoints(journal::CheckpointMemory& memory,
                                                    const std::string& origin,
                                                    const std::string& published) {
  journal::LedgerEvidence evidence;
  const auto last = memory.last(origin);
  if (!last) return last.error();
  if (*last) evidence.trees.push_back({memory.path_of(origin), (*last)->checkpoint.tree});
  const auto there = journal::read_signed_checkpoint(published);
  if (!there && there.error().code == ErrorCode::not_found) return evidence;
  if (!there) return there.error();
  if (there->checkpoint.origin != origin) {
    return wrong(ErrorCode::refused, published,
                 "the file contains a checkpoint of '" + there->checkpoint.origin + "'",
                 "specify another file with --output");
  }
  evidence.trees.push_back({published, there->checkpoint.tree});
  return evidence;
}

Result<void> check(const journal::LedgerAudit& audit, const journal::LedgerEvidence& evidence,
                   const std::string& origin) {
  if (!audit.contradicted.empty()) {
    const journal::TreeEvidence& signed_before = evidence.trees[audit.contradicted.front()];
    const auto finding = std::find_if(audit.findings.begin(), audit.findings.end(),
                                      [](const journal::LedgerFinding& found) {
                                        return found.tampering == journal::Tampering::truncated ||
                                               found.tampering == journal::Tampering::rewritten ||
                                               found.tampering == journal::Tampering::changed;
                                      });
    return wrong(ErrorCode::refused, signed_before.file,
                 "signing the journal would contradict this checkpoint of " +
                     std::to_string(signed_before.tree.size) + " entries" +
                     (finding == audit.findings.end() ? "" : ": " + finding->message),
                 "the journal may be an old copy; restore the latest one");
  }
  if (!audit.holds()) {
    Error error = wrong(ErrorCode::conflict, "", audit.findings.front().message,
                        "cannot sign a damaged journal; run 'nexa ledger verify' for details");
    error.where = audit.findings.front().where;
    return error;
  }
  if (!audit.origin.empty() && audit.origin != origin) {
    return wrong(
        ErrorCode::invalid_argument, "",
        "the origin is '" + origin + "', but the journal's origin is '" + audit.origin + "'",
        "omit --origin to use the journal's origin");
  }
  if (audit.torn_bytes > 0 || audit.books->unfinished_chain() > 0) {
    return wrong(
        ErrorCode::conflict, "", "the journal ends with an incomplete write",
        "start and stop the process that writes it; recovery truncates the incomplete write");
  }
  return {};
}

Result<std::string> origin_of(const LedgerCheckpointArguments& arguments) {
  if (!arguments.origin.empty()) return arguments.origin;
  if (auto whole = journal::require_whole_ledger(arguments.journal); !whole) return whole.error();
  auto source = base::open_bytes(arguments.journal);
  if (!source) return std::move(source).error();
  base::LineReader lines(std::move(*source), journal::longest_ledger_line);
  journal::LedgerWalk walk(nullptr);
  std::string line;
  const auto more = lines.next(line);
  if (more && *more) static_cast<void>(walk.add(line));
  if (!walk.origin().empty()) return walk.origin();
  return wrong(ErrorCode::invalid_argument, arguments.journal,
               "the journal does not start with a genesis entry that names it",
               "specify the name with --origin");
}

Result<journal::SignedCheckpoint> sign(const LedgerCheckpointArguments& arguments,
                                       const base::NoteSigner& signer, const std::string& output) {
  const auto held = hold(arguments.journal);
  if (!held) return held.error();
  const auto origin = origin_of(arguments);
  if (!origin) return origin.error();
  const auto folder = state_folder(arguments.state, "log");
  if (!folder) return folder.error();
  auto memory = journal::CheckpointMemory::open(base::posix_storage(), *folder);
  if (!memory) return std::move(memory).error();
  const auto evidence = earlier_checkpoints(*memory, *origin, output);
  if (!evidence) return evidence.error();
  const auto audit = journal::audit_ledger(arguments.journal, *evidence,
                                           {.replay = true, .table_key = table_key()});
  if (!audit) return audit.error();
  if (const auto checked = check(*audit, *evidence, *origin); !checked) {
    return checked.error();
  }
  return journal::publish_checkpoint(base::posix_storage(), *memory, output,
                                     {*origin, audit->tree, {}}, signer, now());
}

Json about(const journal::SignedCheckpoint& made, const char* schema) {
  return {{"schema", schema},
          {"origin", made.checkpoint.origin},
          {"entries", made.checkpoint.tree.size},
          {"root", core::to_hex(made.checkpoint.tree.root)},
          {"note", base::to_text(made.note)}};
}

void print_document(const Json& document) {
  std::fputs((document.dump(2, ' ', false, Json::error_handler_t::replace) + '\n').c_str(), stdout);
}

}  // namespace

int sign_ledger(const LedgerCheckpointArguments& arguments, const GlobalOptions& options) {
  const auto signer = load_signer(arguments.key_file, options);
  if (!signer) return report_error(signer.error(), options);
  const std::string output =
      arguments.output.empty() ? beside(arguments.journal) : arguments.output;
  const auto safe = formats::check_replaceable({{output, formats::OutputKind::checkpoint}});
  if (!safe) return report_error(safe.error(), options);
  const auto made = sign(arguments, *signer, output);
  if (!made) return report_error(made.error(), options);
  if (options.json) {
    Json document = about(*made, "nexa.ledger_checkpoint/1");
    document["file"] = output;
    print_document(document);
  } else {
    base::print("wrote " + output + ": " + std::to_string(made->checkpoint.tree.size) +
                " entries of " + made->checkpoint.origin + '\n');
  }
  return exit_done;
}

namespace {

Result<journal::SignedCheckpoint> cosign(const LedgerWitnessArguments& arguments,
                                         const base::NoteSigner& witness) {
  const auto log_keys = note_keys(arguments.log_keys, base::NoteAlgorithm::ed25519);
  if (!log_keys) return log_keys.error();
  constexpr std::size_t most_bytes = base::most_note_bytes + 4096;
  const auto bytes = base::read_file(arguments.checkpoint, most_bytes);
  if (!bytes) return bytes.error();
  auto request = journal::parse_witness_request(*bytes, arguments.checkpoint);
  if (!request) return std::move(request).error();
  const auto folder = state_folder(arguments.state, "witness");
  if (!folder) return folder.error();
  auto memory = journal::CheckpointMemory::open(base::posix_storage(), *folder);
  if (!memory) return std::move(memory).error();
  const core::Time time = arguments.time ? core::at_seconds(*arguments.time) : now();
  auto signature = journal::cosign(*memory, *request, *log_keys, witness, time);
  if (!signature) return std::move(signature).error();
  std::vector<base::NoteSignature>& all = request->checkpoint.note.signatures;
  all.erase(std::remove_if(all.begin(), all.end(),
                           [&](const base::NoteSignature& one) {
                             return one.name == signature->name && one.key_id == signature->key_id;
                           }),
            all.end());
  all.push_back(std::move(*signature));
  return std::move(request->checkpoint);
}

}  // namespace

int witness_ledger(const LedgerWitnessArguments& arguments, const GlobalOptions& options) {
  const auto signer = load_signer(arguments.key_file, options);
  if (!signer) return report_error(signer.error(), options);
  const auto safe =
      formats::check_replaceable({{arguments.output, formats::OutputKind::checkpoint}});
  if (!safe) return report_error(safe.error(), options);
  const auto made = cosign(arguments, *signer);
  if (!made) {
    Error error = made.error();
    if (error.where.file.empty()) error.where.file = arguments.checkpoint;
    return report_error(error, options);
  }
  const std::string text = base::to_text(made->note);
  if (!arguments.output.empty()) {
    if (const auto written = base::write_file(arguments.output, text); !written) {
      return report_error(written.error(), options);
    }
  }
  if (options.json) {
    print_document(about(*made, "nexa.ledger_witness/1"));
  } else if (arguments.output.empty()) {
    std::fputs(text.c_str(), stdout);
  } else {
    base::print("wrote " + arguments.output + '\n');
  }
  return exit_done;
}

}  // namespace nexa::cli
