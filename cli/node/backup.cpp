#include "cli/node/backup.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <fcntl.h>
#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <system_error>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "base/os/storage.hpp"
#include "base/os/subprocess.hpp"
#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "base/tree/checksum_list.hpp"
#include "base/tree/live_copy.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/private_daemon.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/common/subcommand.hpp"
#include "core/bytes/hex.hpp"
#include "formats/results/output_guard.hpp"
#include "isolation/native/file_list.hpp"
#include "journal/ledger_trim.hpp"

namespace nexa::cli {
namespace {

namespace fs = std::filesystem;
using core::Result;

struct BackupArguments {
  std::string socket;
  std::string directory;
  std::string archive;
  std::string ledger_archive;
  std::string ledger_kept = "90d";
};

/// The real path of a directory that need not exist yet.
std::string real_path_of(const std::string& given) {
  std::error_code ignored;
  std::string path = fs::weakly_canonical(fs::absolute(given, ignored), ignored);
  if (path.size() > 1 && path.ends_with('/')) path.pop_back();
  return path;
}

/// Also through links and bind mounts, with which parts of a state directory get to other disks.
bool lies_in_state(const std::string& place, const Answered& plan) {
  const fs::path state = text_in(plan, "state");
  std::vector<fs::path> parts{state, state / "log"};
  for (const Answered& entry : member(plan, "whole"))
    parts.push_back(state / entry.get<std::string>());
  std::error_code ignored;
  for (fs::path above = real_path_of(place); above.has_relative_path();
       above = above.parent_path()) {
    for (const fs::path& part : parts) {
      if (fs::equivalent(above, part, ignored)) return true;
    }
  }
  return false;
}

Result<void> check_places(const BackupArguments& given, const Answered& plan) {
  const std::string state = text_in(plan, "state");
  if (::access((state + "/facts.jsonl").c_str(), R_OK) != 0) {
    return core::make_error(core::ErrorCode::refused, "cannot read the state directory " + state,
                            "run this on nexad's host, as root or as nexad's user");
  }
  for (const std::string& place : {given.directory, given.archive, given.ledger_archive}) {
    if (place.empty() || !lies_in_state(place, plan)) continue;
    return core::make_error(
        core::ErrorCode::invalid_argument,
        "'" + place + "' lies in the state directory, or is linked from it",
        "choose another disk; to use an archive, link its files into log/, not the directory");
  }
  std::error_code ignored;
  if (!fs::exists(given.directory, ignored) ||
      (fs::is_directory(given.directory, ignored) && fs::is_empty(given.directory, ignored)))
    return {};
  return core::make_error(core::ErrorCode::conflict,
                          "'" + given.directory + "' exists and is not empty",
                          "each backup needs a directory of its own");
}

/// Copies the closed segments of the event log that the snapshot makes unnecessary.
Result<void> archive_log(const Answered& plan, const std::string& archive,
                         base::CopiedFiles& count) {
  if (auto made = base::make_folder_of(archive); !made) return made;
  if (auto made = base::make_folder(archive); !made) return made;
  std::error_code ignored;
  for (const Answered& segment : rows_in(plan, "segments")) {
    if (!flag_in(segment, "spare")) continue;
    const std::int64_t earlier = number_in(segment, "after").value_or(0);
    if (earlier > 0 &&
        !fs::exists(fmt::format("{}/facts-{:012}.jsonl", archive, earlier), ignored)) {
      base::print_note("warning",
                       fmt::format("'{}' lacks the events up to {}; keep the archive that has "
                                   "them, and check that the right disk is mounted",
                                   archive, earlier));
    }
    const fs::path from = fs::path(text_in(plan, "state")) / text_in(segment, "name");
    const std::string to = fs::path(archive) / from.filename();
    // A link to the segment would not survive its removal.
    if (::access(to.c_str(), F_OK) != 0 ||
        real_path_of(to) == fs::path(real_path_of(from.parent_path())) / from.filename()) {
      const std::string partial = to + ".partial";
      ::unlink(partial.c_str());
      auto done = base::copy_live_tree(real_path_of(from), partial, count);
      if (done) done = base::sync_file_system(archive);
      if (done) done = base::posix_storage().rename(partial, to);
      if (!done) return done;
    }
    const auto original = base::sha256_file(real_path_of(from));
    const auto copy = original ? base::sha256_file(to) : original.error();
    if (!copy) return copy.error();
    // The header of a segment whose secrets nexad has blanked names the unedited one.
    std::string header;
    std::getline(std::ifstream(from), header);
    if (*copy != *original && !header.contains(core::to_hex(*copy))) {
      return core::make_error(
          core::ErrorCode::conflict, "'" + to + "' holds other events",
          "each cluster needs an archive of its own, and a new one after a restore");
    }
  }
  return base::sync_file_system(archive);
}

/// Makes the directory's ledger and checkpoint those of the plan. Returns the bytes that are new.
Result<std::uint64_t> archive_ledger(const Answered& plan, const std::string& archive) {
  if (auto made = base::make_folders(archive); !made) return made.error();
  auto added =
      journal::extend_archive(text_in(plan, "state") + "/ledger.jsonl", archive + "/ledger.jsonl",
                              plan["ledger_bytes"].get<std::uint64_t>());
  if (!added) return added;
  const auto done = base::replace_file(base::posix_storage(), archive + "/checkpoint",
                                       text_in(member(plan, "texts"), "checkpoint"));
  return done ? added : done.error();
}

/// The event log gets its name only in `finish_backup`, so an interrupted backup is not restored.
Result<void> copy_state(const Answered& plan, const BackupArguments& given,
                        base::CopiedFiles& count) {
  const std::string from = text_in(plan, "state") + '/';
  const std::string to = given.directory + '/';
  Result<void> done = base::make_folder_of(real_path_of(to));
  for (const char* const name : {"", "signed", "log"}) {
    if (done) done = base::make_folder(to + name);
  }
  std::error_code error;
  if (done) fs::permissions(to, fs::perms::owner_all, error);  // it gets private keys
  if (error) return base::system_error("change the mode of", to, error.value());
  for (const auto& [name, text] : member(plan, "texts").items()) {
    if (done) done = base::replace_file(base::posix_storage(), to + name, text.get<std::string>());
  }
  for (const auto& [name, bytes] : member(plan, "growing").items()) {
    const std::string target = to + name + (name == "facts.jsonl" ? ".partial" : "");
    if (done) {
      done = base::copy_file_start(real_path_of(from + name), target, bytes.get<std::uint64_t>(),
                                   count);
    }
  }
  for (const Answered& segment : rows_in(plan, "segments")) {
    const std::string name = text_in(segment, "name");
    const bool is_archived = !given.archive.empty() && flag_in(segment, "spare");
    if (done && !is_archived)
      done = base::copy_live_tree(real_path_of(from + name), to + name, count);
  }
  const std::string jobs = real_path_of(from + "jobs") + '/';
  const std::string packs = real_path_of(from + "packed") + '/';
  const auto next_job = static_cast<std::int64_t>(number_in(plan, "next_job").value_or(0));
  // A replica's instructions have the values of its job's variables.
  const auto is_task = [&](const std::string& path) {
    return path.starts_with(jobs) && path.substr(path.rfind('/')).contains("task.json") &&
           std::ranges::count(path.substr(jobs.size()), '/') == 2;
  };
  const auto skips = [&](const std::string& path) {
    return StopSignals::stop_wanted() || is_task(path) ||
           (path.starts_with(packs) && path.ends_with(".new")) ||
           (path.starts_with(jobs) &&
            base::parse_integer(path.substr(jobs.size())).value_or(0) >= next_job);
  };
  for (const Answered& entry : member(plan, "whole")) {
    const auto name = entry.get<std::string>();
    if (done) done = base::copy_live_tree(real_path_of(from + name), to + name, count, skips);
  }
  if (StopSignals::stop_wanted()) return core::make_error(core::ErrorCode::conflict, "interrupted");
  return done ? base::sync_file_system(to) : done;
}

/// The file `identity` gets the digest of the checksums, so that their loss is noticed too.
Result<void> finish_backup(const std::string& directory, const Answered& plan) {
  base::Storage& storage = base::posix_storage();
  const std::string log = directory + "/facts.jsonl";
  if (auto done = storage.rename(log + ".partial", log); !done) return done;
  const auto list = base::list_checksums(directory, "identity");
  if (!list) return list.error();
  if (auto done = base::replace_file(storage, directory + "/SHA256SUMS", *list); !done) return done;
  return base::replace_file(
      storage, directory + "/identity",
      text_in(member(plan, "texts"), "identity") + core::to_hex(base::sha256(*list)) + '\n');
}

/// The checksums of a backup would vouch for damage that the state had before. nexad names it.
Result<void> verify_new_backup(const std::string& directory) {
  const auto nexad = find_nexad();
  if (!nexad) return nexad.error();
  const base::FileDescriptor nowhere(::open("/dev/null", O_WRONLY | O_CLOEXEC));
  const auto check = base::Subprocess::spawn(
      {.arguments = {*nexad, "--check", "--state", directory}, .output = nowhere.get()});
  if (!check) return check.error();
  if (check->wait() == 0) return {};
  return core::make_error(
      core::ErrorCode::corrupt,
      "the backup in '" + directory + "' is complete, but has damaged files",
      "keep the earlier backups, repair the state directory, and back up again");
}

Result<Answered> take_backup(const BackupArguments& given) {
  if (given.directory.empty() && given.archive.empty() && given.ledger_archive.empty()) {
    return core::make_error(core::ErrorCode::invalid_argument, "name a directory for the backup",
                            "for example: nexa backup /backup/nexad-$(date +%F)");
  }
  const auto kept = base::parse_duration(given.ledger_kept);
  if (!kept) return kept.error();
  if (!given.ledger_archive.empty()) {
    const auto safe = formats::check_replaceable(
        {{given.ledger_archive + "/checkpoint", formats::OutputKind::checkpoint}});
    if (!safe) return safe.error();
  }
  auto link = connect_daemon(socket_path(given.socket));
  if (!link) return link.error();
  const bool archives = !given.archive.empty();
  Answered beginning{{"close_log", archives}};
  Answered ending{{"drop_log", archives}};
  if (!given.ledger_archive.empty()) beginning["archive_ledger"] = true;
  const auto begun = link->client.call("backup.begin", beginning);
  if (!begun) return begun.error();
  const Answered& plan = begun->result;
  if (auto fits = check_places(given, plan); !fits) return fits.error();
  Result<std::uint64_t> ledger_bytes = std::uint64_t{0};
  if (!given.ledger_archive.empty()) {
    ledger_bytes = archive_ledger(plan, real_path_of(given.ledger_archive));
    if (!ledger_bytes) return ledger_bytes.error();
    ending.update(
        {{"archived_ledger_bytes", plan["ledger_bytes"]}, {"keep_ledger_us", kept->count()}});
  }
  std::int64_t dropped = 0;
  base::CopiedFiles archived;
  base::CopiedFiles copied;
  Result<void> done =
      archives ? archive_log(plan, real_path_of(given.archive), archived) : Result<void>();
  const bool copies = done && !given.directory.empty();
  if (copies) done = copy_state(plan, given, copied);
  if (done) {
    // It fails if nexad has restarted, and so may have changed the files meanwhile.
    const auto ended = link->client.call("backup.end", ending);
    if (!ended) done = ended.error();
    if (ended) dropped = number_in(ended->result, "dropped_entries").value_or(0);
  }
  if (done && copies) done = finish_backup(real_path_of(given.directory), plan);
  if (!done && copies) isolation::native::remove_tree(given.directory);
  if (done && copies) done = verify_new_backup(real_path_of(given.directory));
  if (!done) return done.error();
  return Answered{{"events", plan["events"]},
                  {"files", copied.files},
                  {"bytes", copied.bytes},
                  {"archived_files", archived.files},
                  {"archived_bytes", archived.bytes},
                  {"archived_ledger_bytes", *ledger_bytes},
                  {"dropped_ledger_entries", dropped}};
}

int back_up(const BackupArguments& given, const GlobalOptions& options) {
  const auto taken = take_backup(given);
  if (!taken) return report_error(taken.error(), options);
  if (options.json) base::print(document_text(document_of("nexa.backup/1", *taken)));
  if (options.json || options.quiet) return exit_done;
  const auto size_of = [&](const char* files, const char* bytes) {
    return fmt::format("{}, {:.1f} MiB",
                       base::counted((*taken)[files].get<std::uint64_t>(), "file"),
                       static_cast<double>(*number_in(*taken, bytes)) / (1 << 20));
  };
  if (!given.archive.empty()) {
    base::print(fmt::format("moved the event log up to the snapshot to {}: {}\n", given.archive,
                            size_of("archived_files", "archived_bytes")));
  }
  if (!given.ledger_archive.empty()) {
    base::print(fmt::format(
        "copied the ledger to {}: {:.1f} MiB are new; nexad has dropped {} of its entries, which "
        "were older than {}\n",
        given.ledger_archive,
        static_cast<double>(*number_in(*taken, "archived_ledger_bytes")) / (1 << 20),
        cell(*taken, "dropped_ledger_entries"), given.ledger_kept));
  }
  if (!given.directory.empty()) {
    base::print(fmt::format("backed up the state after event {} to {}: {}\n",
                            cell(*taken, "events"), given.directory, size_of("files", "bytes")));
  }
  return exit_done;
}

}  // namespace

void add_backup_command(CLI::App& root, CommandContext& context) {
  const auto given = std::make_shared<BackupArguments>();
  CLI::App* command = add_command(
      root, "backup", "Back up a running nexad, or archive its event log and ledger",
      "Run it on nexad's host, as root or as nexad's user. The backup contains private keys.\n"
      "'nexad --restore DIR' restores it.\n\n"
      "Examples:\n"
      "  nexa backup /backup/nexad-monday\n"
      "  nexa backup --archive-log /backup/event-log --archive-ledger /backup/ledger");
  command->add_option("directory", given->directory, "A new directory for the backup")
      ->type_name("DIR");
  command
      ->add_option("--archive-log", given->archive, "Move the event log up to a new snapshot there")
      ->type_name("DIR");
  CLI::Option* const ledger =
      command
          ->add_option("--archive-ledger", given->ledger_archive,
                       "Copy the ledger there, and drop its old entries from the state directory")
          ->type_name("DIR");
  command
      ->add_option("--keep-ledger", given->ledger_kept,
                   "How long entries stay in the state directory, for statements and receipts")
      ->type_name("TIME")
      ->capture_default_str()
      ->needs(ledger);
  add_socket_option(*command, given->socket);
  command->callback([given, &context] { context.exit_code = back_up(*given, context.options); });
}

}  // namespace nexa::cli
