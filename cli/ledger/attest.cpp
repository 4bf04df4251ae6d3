#include "cli/ledger/attest.hpp"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>

#include "base/crypto/minisign.hpp"
#include "base/os/atomic_file.hpp"
#include "base/os/read_file.hpp"
#include "base/text/plain_text.hpp"
#include "base/text/words.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/ledger/attest_verify.hpp"
#include "cli/ledger/signing.hpp"
#include "formats/results/output_guard.hpp"
#include "verify/attest/archive.hpp"
#include "verify/attest/statement.hpp"

namespace nexa::cli {
namespace {

using core::Result;
using Json = nlohmann::ordered_json;

constexpr std::size_t most_statement_bytes = std::size_t{2} << 20;

struct SignArguments {
  std::string statement;
  std::string key;
};

int sign_statement(const SignArguments& arguments, const GlobalOptions& options) {
  Result<std::string> text = base::read_file(arguments.statement, most_statement_bytes);
  if (!text) return report_error(text.error(), options);
  // A statement that nobody could read is not worth a signature.
  const auto statement = verify::parse_unverified_statement(*text, arguments.statement);
  if (!statement) return report_error(statement.error(), options);
  const Result<base::NoteSigner> signer = load_document_signer(arguments.key, options);
  if (!signer) return report_error(signer.error(), options);
  const verify::Envelope envelope = verify::sign_envelope(
      std::string(verify::statement_payload_type), *std::move(text), signer->signing_key());
  std::fputs((verify::to_json(envelope) + '\n').c_str(), stdout);
  return exit_done;
}

struct ArchiveArguments {
  std::string folder;
  std::string file;
  std::string key;
};

Result<void> sign_archive(const ArchiveArguments& arguments, const base::NoteSigner& signer) {
  const base::PublicKey& key = signer.key().key();
  const std::string name = arguments.file.substr(arguments.file.rfind('/') + 1);
  auto signature = base::minisign_sign(
      arguments.file, signer.signing_key(), base::minisign_id(key), "nexapod result archive",
      "file:" + name + "\tsigner:" + signer.key().name() + "\thashed");
  if (!signature) return signature.error();
  return base::write_file(arguments.file + ".minisig", *signature);
}

int archive_result(const ArchiveArguments& arguments, const GlobalOptions& options) {
  if (auto safe = formats::check_archive_replaceable(arguments.file); !safe)
    return report_error(safe.error(), options);
  std::optional<base::NoteSigner> signer;
  if (!arguments.key.empty()) {
    Result<base::NoteSigner> loaded = load_document_signer(arguments.key, options);
    if (!loaded) return report_error(loaded.error(), options);
    signer = *std::move(loaded);
  }
  const Result<void> written = verify::write_archive(arguments.folder, arguments.file);
  if (!written) return report_error(written.error(), options);
  if (signer) {
    if (auto done = sign_archive(arguments, *signer); !done) {
      return report_error(done.error(), options);
    }
  }
  const std::string signature = signer ? arguments.file + ".minisig" : "";
  if (options.json) {
    const Json document{{"schema", "nexa.attest_archive/1"},
                        {"file", arguments.file},
                        {"signature", signer ? Json(signature) : Json(nullptr)}};
    std::fputs((document.dump(2) + '\n').c_str(), stdout);
  } else {
    base::print(base::plain_line("wrote " + arguments.file + (signer ? " and " + signature : "")) +
                '\n');
  }
  return exit_done;
}

void add_registry_options(CLI::App& command, AttestVerifyArguments& arguments) {
  command
      .add_option("--registry", arguments.registry,
                  "Key registry: the log of key records for all nodes")
      ->type_name("FILE.jsonl");
  command.add_option("--log", arguments.log, "With --registry: log name (origin)")
      ->type_name("NAME");
  command.add_option("--registrar", arguments.registrar, "With --registry: the registrar's key")
      ->type_name("KEY");
  command
      .add_option("--index", arguments.log_index,
                  "With --registry: log index of the result, where keys must be valid")
      ->type_name("N");
}

void add_attest_verify(CLI::App& attest, CommandContext& context) {
  CLI::App* verify = add_command(
      attest, "verify", "Verify a result's attestations, verdict and files offline",
      "Exit code 0: independent replicas have verified the result; 1: a problem was found, or\n"
      "the job is wrong; 3: the evidence is intact, but does not verify the result;\n"
      "6: the replicas agree, but some values are unverified.\n"
      "KEY is a public key NAME+ID+BASE64, or a file with one key per line.\n\n"
      "Examples:\n"
      "  nexa attest verify 42.intoto.jsonl --key nodes.vkeys --verifier coord.vkey\n"
      "  nexa attest verify --archive 42.tar --key nodes.vkeys --verifier coord.vkey --json");
  const auto given = std::make_shared<AttestVerifyArguments>();
  verify
      ->add_option("bundle", given->bundle,
                   "Envelopes, one per line (default: the bundle in the archive)")
      ->type_name("BUNDLE");
  verify->add_option("--key", given->keys, "Public keys of the nodes")
      ->type_name("KEY")
      ->allow_extra_args(false);
  verify->add_option("--verifier", given->verifiers, "Public keys that may sign a verdict")
      ->type_name("KEY")
      ->allow_extra_args(false);
  verify->add_option("--artifact", given->artifacts, "File that must match the attested digest")
      ->type_name("[NAME=]FILE")
      ->allow_extra_args(false);
  verify
      ->add_option("--archive", given->archive,
                   "Directory or tar file that must contain the complete result")
      ->type_name("DIR|TAR");
  verify
      ->add_option("--archive-key", given->archive_keys,
                   "minisign key that must have signed the archive")
      ->type_name("KEY")
      ->allow_extra_args(false);
  CLI::Option* quorum = verify
                            ->add_option("--quorum", given->least_quorum,
                                         "Minimum number of nodes that must attest the result")
                            ->type_name("N");
  verify
      ->add_flag("--without-verdict", given->without_verdict,
                 "Test only the attestations; exits with 3 if they are intact")
      ->excludes(quorum);
  add_registry_options(*verify, *given);
  verify->callback(
      [given, &context] { context.exit_code = verify_attestations(*given, context.options); });
}

void add_sign_and_archive(CLI::App& attest, CommandContext& context) {
  CLI::App* sign = add_command(attest, "sign", "Sign a statement and print it as a bundle line",
                               "Examples:\n"
                               "  nexa attest sign result.json --key n01.key >> 42.intoto.jsonl\n"
                               "  nexa attest sign verdict.json --key coordinator.key >> "
                               "42.intoto.jsonl");
  const auto signed_with = std::make_shared<SignArguments>();
  sign->add_option("statement", signed_with->statement, "in-toto statement (JSON)")
      ->type_name("FILE.json")
      ->required();
  sign->add_option("--key,--key-file", signed_with->key, "Private key file")
      ->type_name("FILE")
      ->required();
  sign->callback([signed_with, &context] {
    context.exit_code = sign_statement(*signed_with, context.options);
  });

  CLI::App* archive = add_command(
      attest, "archive", "Pack a result directory, its bundle and SHA256SUMS into a tar file",
      "The archive is reproducible: identical files produce identical bytes.\n\n"
      "Examples:\n"
      "  nexa attest archive 42 --out 42.tar\n"
      "  nexa attest archive 42 --out 42.tar --key coordinator.key");
  const auto packed = std::make_shared<ArchiveArguments>();
  archive
      ->add_option("folder", packed->folder, "Directory with the result files and JOB.intoto.jsonl")
      ->type_name("DIR")
      ->required();
  archive->add_option("-o,--out,--output", packed->file, "Archive")
      ->type_name("FILE.tar")
      ->required();
  archive
      ->add_option("--key,--key-file", packed->key,
                   "Private key for a minisign signature, FILE.tar.minisig")
      ->type_name("FILE");
  archive->callback(
      [packed, &context] { context.exit_code = archive_result(*packed, context.options); });
}

}  // namespace

void add_attest_commands(CLI::App& root, CommandContext& context) {
  CLI::App* attest = root.add_subcommand("attest", "Sign and verify results and verdicts");
  attest->require_subcommand(1);
  attest->fallthrough();
  attest->footer(
      "Examples:\n"
      "  nexa attest verify 42.intoto.jsonl --key nodes.vkeys --verifier coord.vkey\n"
      "  nexa attest archive 42 --out 42.tar");
  add_attest_verify(*attest, context);
  add_sign_and_archive(*attest, context);
}

}  // namespace nexa::cli
