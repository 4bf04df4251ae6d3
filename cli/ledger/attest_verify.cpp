#include "cli/ledger/attest_verify.hpp"

#include <cstdio>
#include <filesystem>
#include <utility>

#include "base/crypto/minisign.hpp"
#include "base/crypto/public_key_text.hpp"
#include "base/crypto/sha256.hpp"
#include "base/os/read_file.hpp"
#include "base/text/words.hpp"
#include "cli/common/errors.hpp"
#include "cli/ledger/attest_report.hpp"
#include "verify/attest/archive.hpp"
#include "verify/attest/key_records.hpp"

namespace nexa::cli {
namespace {

using core::Error;
using core::ErrorCode;
using core::Result;

constexpr std::size_t most_signature_bytes = 8192;
constexpr std::size_t most_registry_bytes = std::size_t{1} << 30;

Error usage(std::string message, std::string hint) {
  return {.code = ErrorCode::invalid_argument,
          .message = std::move(message),
          .hint = std::move(hint),
          .where = {}};
}

Result<std::vector<base::NoteKey>> all_keys(const std::vector<std::string>& arguments) {
  std::vector<base::NoteKey> keys;
  for (const std::string& argument : arguments) {
    const auto read = base::read_public_keys(argument);
    if (!read) return read.error();
    keys.insert(keys.end(), read->begin(), read->end());
  }
  return keys;
}

Result<void> read_registry(const AttestVerifyArguments& arguments, verify::BundleTrust& trust) {
  if (arguments.registry.empty()) {
    if (arguments.log.empty() && arguments.registrar.empty() && !arguments.log_index) return {};
    return usage("--log, --registrar and --index require --registry",
                 "specify the file of key records with --registry");
  }
  if (arguments.log.empty() || arguments.registrar.empty() || !arguments.log_index) {
    return usage("--registry requires --log, --registrar and --index",
                 "they specify the log name, the registrar's key and the result's log index");
  }
  const auto registrar = base::read_public_keys(arguments.registrar);
  if (!registrar) return registrar.error();
  if (registrar->size() != 1) return usage("--registrar specifies more than one key", "");
  const auto text = base::read_file(arguments.registry, most_registry_bytes);
  if (!text) return text.error();
  auto registry = verify::parse_key_registry(*text, arguments.registry, arguments.log,
                                             registrar->front().key());
  if (!registry) return registry.error();
  trust.registry = *std::move(registry);
  trust.log_index = *arguments.log_index;
  return {};
}

Result<verify::BundleTrust> read_trust(const AttestVerifyArguments& arguments) {
  verify::BundleTrust trust;
  auto nodes = all_keys(arguments.keys);
  if (!nodes) return nodes.error();
  trust.nodes = *std::move(nodes);
  auto verifiers = all_keys(arguments.verifiers);
  if (!verifiers) return verifiers.error();
  trust.verifiers = *std::move(verifiers);
  if (auto read = read_registry(arguments, trust); !read) return read.error();
  if (trust.nodes.empty() && !trust.registry) {
    return usage("no node key specified",
                 "specify node keys with --key, or a key registry with --registry");
  }
  if (trust.verifiers.empty() && !arguments.without_verdict) {
    return usage("no verifier key specified",
                 "specify the coordinator's key with --verifier, or use --without-verdict");
  }
  return trust;
}

Result<std::vector<verify::HeldFile>> hash_artifacts(const std::vector<std::string>& arguments) {
  std::vector<verify::HeldFile> files;
  for (const std::string& argument : arguments) {
    verify::HeldFile file{.path = argument, .name = {}, .sha256 = {}};
    std::error_code ignored;
    const std::size_t equals = argument.find('=');
    if (equals != std::string::npos && !std::filesystem::exists(argument, ignored)) {
      file.name = argument.substr(0, equals);
      file.path = argument.substr(equals + 1);
    }
    const auto digest = base::sha256_file(file.path);
    if (!digest) return digest.error();
    file.sha256 = *digest;
    files.push_back(std::move(file));
  }
  return files;
}

/// Keys for the archive's signature: those that were given for it, and those of verifiers.
Result<std::vector<base::PublicKey>> archive_keys(const AttestVerifyArguments& arguments,
                                                  const verify::BundleTrust& trust) {
  std::vector<base::PublicKey> keys;
  for (const base::NoteKey& key : trust.verifiers) keys.push_back(key.key());
  for (const std::string& argument : arguments.archive_keys) {
    std::error_code ignored;
    std::string text = argument;
    if (std::filesystem::exists(argument, ignored)) {
      auto read = base::read_file(argument, most_signature_bytes);
      if (!read) return read.error();
      text = *std::move(read);
    }
    if (const auto minisign = base::parse_minisign_key(text)) {
      keys.push_back(minisign->key);
      continue;
    }
    const auto named = base::read_public_keys(argument);
    if (!named) return named.error();
    for (const base::NoteKey& key : *named) keys.push_back(key.key());
  }
  return keys;
}

/// Checks `<archive>.minisig` where it is, and must be if a key for it was given.
Result<void> check_signature(const AttestVerifyArguments& arguments,
                             const verify::BundleTrust& trust, AttestReport& report) {
  const auto keys = archive_keys(arguments, trust);
  if (!keys) return keys.error();
  const std::string path = arguments.archive + ".minisig";
  const auto text = base::read_file(path, most_signature_bytes);
  if (!text && text.error().code != ErrorCode::not_found) return text.error();
  if (!text) {
    if (arguments.archive_keys.empty()) {
      report.found.notes.emplace_back(
          "the archive itself is not signed, so only the signed statements in it count");
    } else {
      report.found.failures.push_back({.check = "archive",
                                       .line = 0,
                                       .message = "signature file '" + path + "' does not exist",
                                       .hint = ""});
    }
    return {};
  }
  const auto seal = base::minisign_verify(arguments.archive, *text, *keys);
  if (seal) {
    report.archive_comment = seal->trusted_comment.empty() ? "no comment" : seal->trusted_comment;
    return {};
  }
  if (seal.error().code == ErrorCode::io || seal.error().code == ErrorCode::not_found) {
    return seal.error();
  }
  report.found.failures.push_back(
      {.check = "archive", .line = 0, .message = seal.error().message, .hint = seal.error().hint});
  return {};
}

/// The bundle's name for messages, and its text.
struct BundleText {
  std::string name;
  std::string text;
};

Result<BundleText> read_bundle_text(const AttestVerifyArguments& arguments,
                                    const std::optional<verify::Archive>& archive) {
  if (!arguments.bundle.empty()) {
    auto text = base::read_file(arguments.bundle, verify::most_bundle_bytes);
    if (!text) return text.error();
    return BundleText{arguments.bundle, *std::move(text)};
  }
  if (!archive) return usage("no bundle specified", "specify a JOB.intoto.jsonl file or --archive");
  if (archive->bundle_name.empty()) {
    return Error{.code = ErrorCode::not_found,
                 .message = "the archive contains no bundle",
                 .hint = "specify one: nexa attest verify JOB.intoto.jsonl --archive …",
                 .where = {.file = arguments.archive, .line = 0, .column = 0}};
  }
  return BundleText{arguments.archive + ':' + archive->bundle_name, archive->bundle};
}

Result<AttestReport> verify(const AttestVerifyArguments& arguments) {
  const auto trust = read_trust(arguments);
  if (!trust) return trust.error();
  std::optional<verify::Archive> archive;
  if (!arguments.archive.empty()) {
    auto read = verify::read_archive(arguments.archive);
    if (!read) return read.error();
    archive = *std::move(read);
  }
  const auto bundle = read_bundle_text(arguments, archive);
  if (!bundle) return bundle.error();
  const auto lines = verify::parse_bundle(bundle->text, bundle->name);
  if (!lines) return lines.error();
  const auto files = hash_artifacts(arguments.artifacts);
  if (!files) return files.error();

  AttestReport report;
  report.bundle = bundle->name;
  report.has_files = archive || !files->empty();
  const verify::BundleDemands demands{.verdict = !arguments.without_verdict,
                                      .least_quorum = arguments.least_quorum,
                                      .has_archive = archive.has_value()};
  report.found = verify::check_bundle(*lines, *trust, demands, *files);
  if (archive) {
    report.archive = arguments.archive;
    if (auto checked = check_signature(arguments, *trust, report); !checked) {
      return checked.error();
    }
    archive->is_signed = !report.archive_comment.empty();
    verify::check_archive(*archive, base::sha256(bundle->text), report.found);
  }
  return report;
}

}  // namespace

int verify_attestations(const AttestVerifyArguments& arguments, const GlobalOptions& options) {
  const Result<AttestReport> report = verify(arguments);
  if (!report) return report_error(report.error(), options);
  const std::string text = options.json ? to_json(*report) : to_text(*report);
  base::print(text);
  return conclusion_of(*report).exit_code;
}

}  // namespace nexa::cli
