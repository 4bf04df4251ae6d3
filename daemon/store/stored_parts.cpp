#include "daemon/store/stored_parts.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <span>
#include <system_error>
#include <utility>

#include "base/crypto/key_file.hpp"
#include "base/crypto/note.hpp"
#include "base/crypto/sha256.hpp"
#include "base/net/tls.hpp"
#include "base/sql/sqlite_file.hpp"
#include "base/text/hex.hpp"
#include "base/text/json_members.hpp"
#include "core/bytes/hex.hpp"
#include "daemon/log/fact_log.hpp"
#include "daemon/store/checked_file.hpp"
#include "daemon/store/purged_files.hpp"
#include "daemon/store/snapshot_file.hpp"
#include "journal/ledger_chain_check.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

class PartVerifier {
 public:
  PartVerifier(const StateFolder& state, StoredPart part) : state_(state), part_(part) {}

  PartFindings run(const StoredEnds& ends) {
    switch (part_.kind) {
      case StoredPart::event_log:
        event_log(ends.events);
        break;
      case StoredPart::ledger:
        if (ends.ledger.chain.size() > 0)
          add(state_.ledger(), journal::verify_ledger_file(state_.ledger(), ends.ledger));
        break;
      case StoredPart::snapshot:
        add_if_present(state_.snapshot(), read_snapshot(base::posix_storage(), state_.snapshot()));
        break;
      case StoredPart::history:
        database(state_.history());
        break;
      case StoredPart::lists:
        database(state_.lists());
        break;
      case StoredPart::keys:
        keys();
        break;
      case StoredPart::marks:
        marks();
        break;
      case StoredPart::staged:
        staged();
        break;
      case StoredPart::checks:
        checks();
        break;
      case StoredPart::inputs:
        inputs();
        break;
      case StoredPart::job:
        break;
    }
    return std::move(findings_);
  }

 private:
  template <class Value>
  void add(const std::string& file, const Result<Value>& verified) {
    findings_.verified += verified ? 1 : 0;
    if (verified) return;
    core::Error error = verified.error();
    if (error.where.file.empty()) error.where.file = file;
    error.code = core::ErrorCode::corrupt;
    error.hint = remedy_for(part_.kind);
    findings_.damage.push_back(std::move(error));
  }

  template <class Value>
  void add_if_present(const std::string& file, const Result<Value>& verified) {
    if (verified || ::access(file.c_str(), F_OK) == 0) add(file, verified);
  }

  void event_log(std::uint64_t events) {
    const auto coverage = verify_log(state_.facts(), events);
    if (!coverage) return add(state_.facts(), coverage);
    findings_.verified = coverage->verified;
    findings_.without_checksum = coverage->without_checksum;
  }

  void database(const std::string& path) {
    const auto has_checksums = base::verify_sqlite_file(path);
    if (has_checksums && !*has_checksums) {
      ++findings_.without_checksum;
    } else {
      add_if_present(path, has_checksums);
    }
  }

  /// `check_keys` reads the others.
  void keys() {
    const std::string certificate = state_.path() + "/keys/tls.crt";
    add_if_present(certificate,
                   base::load_tls_identity(certificate, state_.path() + "/keys/tls.key"));
    const auto key = base::read_key_file(state_.path() + "/keys/ledger.key");
    std::vector<std::string> files = entries_of_directory(state_.signed_memory());
    files.push_back(state_.checkpoint());
    for (const std::string& file : files) {
      if (!key || !file.ends_with("checkpoint")) continue;
      const auto read = journal::read_signed_checkpoint(file);
      add_if_present(file,
                     read ? base::verify_note(read->note, std::span(&key->key(), 1), core::never)
                          : read.error());
    }
  }

  void blob(const std::string& file, const core::Digest& expected) {
    auto digest = base::sha256_file(file);
    if (digest && *digest != expected) digest = damage_in(file, "the file has changed");
    add_if_present(file, digest);
  }

  void inputs() {
    const std::string prefix = fmt::format("{:02x}", part_.id.value);
    for (const std::string& file : entries_of_directory(state_.cache() + '/' + prefix)) {
      if (const auto digest = base::digest_of_hex(prefix + file.substr(file.rfind('/') + 1)))
        blob(file, *digest);
    }
  }

  void marks() {
    for (const std::string& file : {state_.clock_mark(), state_.acknowledged()}) {
      auto read = read_checked_file(file, 4096);
      if (!read) read = read_checked_file(file, 4096);  // nexad overwrites one of them in place
      add_if_present(file, read);
    }
  }

  /// See `InputStaging`. Its lists also name outputs that stay with their jobs.
  void staged() {
    for (const std::string& directory : entries_of_directory(state_.staged())) {
      const std::string list = directory + "/list.json";
      auto text = read_checked_file(list, std::size_t{16} << 20);
      const auto json = nlohmann::ordered_json::parse(text.value_or("{}"), nullptr, false);
      for (const auto& file : json.contains("files") ? json["files"] : nlohmann::ordered_json()) {
        const std::string path = state_.path() + base::text_in(file, "path");
        if (path.starts_with(directory) &&
            core::to_hex(base::sha256_file(path).value_or({})) != base::text_in(file, "sha256"))
          text = damage_in(list, "the copy " + path + " has changed");
      }
      add_if_present(list, text);
    }
  }

  /// See `CheckFiles`. The pool has only further links.
  void checks() {
    namespace fs = std::filesystem;
    std::error_code error;
    for (fs::recursive_directory_iterator at(state_.checks(), error), end; !error && at != end;
         at.increment(error)) {
      if (at.depth() == 0 && at->path().filename() == "pool") at.disable_recursion_pending();
      std::error_code gone;
      if (!at->is_regular_file(gone) || at->path().extension() == ".partial") continue;
      if (const auto digest = base::digest_of_hex(at->path().filename().string())) {
        blob(at->path(), *digest);
      } else {
        add_if_present(at->path(), read_checked_file(at->path(), std::size_t{1} << 30));
      }
    }
  }

  const StateFolder& state_;
  StoredPart part_;
  PartFindings findings_;
};

}  // namespace

PartFindings verify_part(const StateFolder& state, StoredPart part, const StoredEnds& ends) {
  return PartVerifier(state, part).run(ends);
}

std::string remedy_for(StoredPart::Kind kind) {
  switch (kind) {
    case StoredPart::event_log:
      return "restore it from a backup: the event log cannot be rebuilt from other files";
    case StoredPart::ledger:
      return "stop nexad and move ledger.jsonl away; the next start rebuilds it from the event "
             "log, which must include any archived segments";
    case StoredPart::snapshot:
    case StoredPart::history:
      return "stop nexad and move the snapshot away; the next start rebuilds it and history.db "
             "from the event log, which must include any archived segments";
    case StoredPart::lists:
    case StoredPart::marks:
    case StoredPart::staged:
      return "start nexad, which rebuilds it";
    case StoredPart::inputs:
      return "submit a job with the same input, which stores it again";
    case StoredPart::keys:
    case StoredPart::checks:
    case StoredPart::job:
      break;
  }
  return "restore the file from a backup, or delete it";
}

}  // namespace nexa::daemon
