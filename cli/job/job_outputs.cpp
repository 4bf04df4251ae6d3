#include "cli/job/job_outputs.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <functional>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/net/s3_upload.hpp"
#include "base/os/atomic_file.hpp"
#include "base/os/posix_file.hpp"
#include "base/text/hex.hpp"
#include "base/text/words.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/stop_signals.hpp"
#include "verify/attest/assurance.hpp"
#include "verify/attest/statement_names.hpp"

namespace nexa::cli {
namespace {

/// Part by part, since a path in a result may be longer than `verify::is_relative_path` allows.
bool stays_below(std::string_view path) {
  for (std::size_t slash = path.find('/'); slash != std::string_view::npos;
       slash = path.find('/')) {
    if (!verify::is_relative_path(path.substr(0, slash))) return false;
    path.remove_prefix(slash + 1);
  }
  return verify::is_relative_path(path);
}

using core::ErrorCode;
using core::make_error;
using core::Result;
namespace fs = std::filesystem;

constexpr std::size_t copy_bytes = std::size_t{256} << 10;
constexpr int most_numbered_folders = 10'000;
constexpr mode_t plain_mode = 0666;
constexpr mode_t executable_mode = 0777;

/// Hands over all bytes of a file from its beginning.
Result<void> read_all(const base::FileDescriptor& from, const std::string& what,
                      const std::function<Result<void>(std::string_view)>& use) {
  std::string buffer(copy_bytes, '\0');
  for (off_t at = 0;;) {
    const ssize_t count = ::pread(from.get(), buffer.data(), buffer.size(), at);
    if (count == 0) return {};
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return base::system_error("read", what, errno);
    at += count;
    auto used = use(std::string_view(buffer).substr(0, static_cast<std::size_t>(count)));
    if (!used) return used;
  }
}

/// True for a link's target that stays below the folder of the result.
bool stays_inside(const std::string& name, const std::string& target) {
  if (target.empty() || target.front() == '/') return false;
  const fs::path end = (fs::path(name).parent_path() / target).lexically_normal();
  return end.empty() || *end.begin() != "..";
}

Result<void> keep_only(const std::vector<std::string>& paths, Answered& listing) {
  if (paths.empty()) return {};
  Answered kept = Answered::array();
  std::set<std::string> unmatched(paths.begin(), paths.end());
  for (const Answered& entry : rows_in(listing, "files")) {
    const std::string name = text_in(entry, "name") + '/';
    bool is_kept = false;
    for (const std::string& path : paths) {
      if (!name.starts_with(path.ends_with('/') ? path : path + '/')) continue;
      is_kept = true;
      unmatched.erase(path);
    }
    if (is_kept) kept.push_back(entry);
  }
  listing["files"] = std::move(kept);
  if (unmatched.empty()) return {};
  const std::string job = cell(listing, "job");
  return make_error(ErrorCode::not_found,
                    "job " + job + " has no output '" + *unmatched.begin() + "'",
                    "'nexa job result " + job + "' lists its outputs");
}

/// One for all results of a command, so that they share a connection.
base::S3Upload& s3_upload() {
  static base::S3Upload upload(base::fetch_limits_from_environment(),
                               [] { return !StopSignals::stop_wanted(); });
  return upload;
}

/// `s3://bucket/results/` and `s3://bucket/results` are one prefix, also with `/INDEX` appended.
std::string s3_prefix(std::string url) {
  const auto are_slashes = [](char a, char b) { return a == '/' && b == '/'; };
  url.erase(std::unique(url.begin() + std::string_view("s3://").size(), url.end(), are_slashes),
            url.end());
  if (url.ends_with('/')) url.pop_back();
  return url;
}

class OutputWriter {
 public:
  OutputWriter(protocol::Client& client, std::uint32_t job, const std::string& folder)
      : client_(client), job_(job), is_s3_(base::is_s3_url(folder)) {
    written_.folder = is_s3_ ? s3_prefix(folder) : folder;
  }

  Result<WrittenOutputs> run(std::uint32_t replica, const std::vector<std::string>& only) {
    const auto answer = client_.call("job.result", result_request(job_, replica));
    if (!answer) return answer.error();
    if (auto complete = need(answer->result, {"files"}); !complete) return complete.error();
    // A nexad that does not name the replica would have ignored the request for one.
    if (replica != 0 && number_in(answer->result, "replica") != replica) {
      return make_error(ErrorCode::unsupported, "this nexad cannot send the outputs of a replica",
                        "ask the administrator to upgrade it");
    }
    written_.listing = answer->result;
    if (auto is_free = check_is_free(written_.folder); !is_free) return is_free.error();
    if (auto there = keep_only(only, written_.listing); !there) return there.error();
    const Answered entries = rows_in(written_.listing, "files");
    if (entries.empty()) return std::move(written_);
    if (is_s3_ && is_unverified_listing(written_.listing)) {
      return make_error(ErrorCode::refused, "these outputs are unverified, so they do not go to S3",
                        "write them to a directory");
    }
    if (auto made = is_s3_ ? Result<void>() : base::make_folders(written_.folder); !made)
      return made.error();
    // Links come last, so that no file can be written through one.
    for (const bool links : {false, true}) {
      for (const Answered& entry : entries) {
        if ((text_in(entry, "kind") == "link") != links) continue;
        if (auto done = write_entry(entry); !done) return done.error();
      }
    }
    std::sort(written_.names.begin(), written_.names.end());
    return std::move(written_);
  }

 private:
  Result<void> write_entry(const Answered& entry) {
    const std::string name = text_in(entry, "name");
    if (!stays_below(name)) {
      return make_error(ErrorCode::corrupt,
                        "the result has an output with the invalid name '" + name + "'",
                        "the output was not written because its path leaves the directory");
    }
    const std::string path = written_.folder + '/' + name;
    const std::string kind = text_in(entry, "kind");
    if (is_s3_ && kind == "link") {
      base::print_note("warning", "S3 has no symbolic links, so '" + shown(name) + "' is left out");
    }
    if (is_s3_) return kind == "file" ? upload_file(entry, name, path) : Result<void>();
    if (kind == "folder") return base::make_folders(path);
    if (auto made = base::make_folders(fs::path(path).parent_path().string()); !made) return made;
    auto done = kind == "link" ? write_link(entry, name, path) : write_file(entry, name, path);
    if (done) written_.names.push_back(name);
    return done;
  }

  Result<void> write_link(const Answered& entry, const std::string& name, const std::string& path) {
    const std::string target = text_in(entry, "target");
    if (!stays_inside(name, target) || to_hex(base::sha256(target)) != text_in(entry, "sha256")) {
      return make_error(ErrorCode::corrupt,
                        "the output '" + name + "' is a link to '" + target + "'",
                        "the link was not written because it does not match the accepted result");
    }
    std::error_code failure;
    fs::create_symlink(target, path, failure);
    if (failure) return base::system_error("create the link", path, failure.value());
    return {};
  }

  Result<base::FileDescriptor> open_output(const std::string& name) {
    Answered request{{"job", job_}, {"name", name}};
    if (const auto replica = number_in(written_.listing, "replica")) request["replica"] = *replica;
    auto answer = client_.call("job.file", request);
    if (!answer) return answer.error();
    if (answer->descriptor.is_open()) return std::move(answer->descriptor);
    return make_error(ErrorCode::corrupt,
                      "invalid response from nexad: missing output '" + name + "'");
  }

  /// Passes the file to `use`, and compares it with the entry's digest.
  Result<void> read_checked(const base::FileDescriptor& file, const Answered& entry,
                            const std::function<Result<void>(std::string_view)>& use) {
    const std::string name = text_in(entry, "name");
    base::Sha256Stream digest;
    auto copied = read_all(file, name, [&](std::string_view bytes) {
      digest.add(bytes);
      written_.bytes += bytes.size();
      return use(bytes);
    });
    if (!copied) return copied;
    const std::string found = to_hex(digest.finish());
    if (found == text_in(entry, "sha256")) return {};
    return make_error(ErrorCode::corrupt,
                      "the output '" + name + "' has the SHA-256 " + found + " instead of " +
                          cell(entry, "sha256"),
                      "the result stored by nexad was modified; run the job again");
  }

  Result<void> write_file(const Answered& entry, const std::string& name, const std::string& path) {
    const auto from = open_output(name);
    if (!from) return from.error();
    const mode_t mode = flag_in(entry, "executable") ? executable_mode : plain_mode;
    const base::FileDescriptor to(
        ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, mode));
    if (!to.is_open()) return base::system_error("write", path, errno);
    auto copied = read_checked(*from, entry, [&](std::string_view bytes) {
      return base::write_all(to.get(), bytes) ? Result<void>()
                                              : base::system_error("write", path, errno);
    });
    if (!copied) ::unlink(path.c_str());
    return copied;
  }

  Result<void> upload_file(const Answered& entry, const std::string& name, const std::string& url) {
    const auto from = open_output(name);
    if (!from) return from.error();
    const std::uint64_t before = written_.bytes;
    auto done = read_checked(*from, entry, [](std::string_view) { return Result<void>(); });
    if (!done) return done;
    done = s3_upload().put({.url = url,
                            .file = from->get(),
                            .bytes = written_.bytes - before,
                            .sha256 = text_in(entry, "sha256"),
                            .metadata = {"nexa-job: " + std::to_string(job_),
                                         std::string("nexa-verified: ") +
                                             (flag_in(entry, "verified") ? "true" : "false")}});
    if (done) written_.names.push_back(name);
    return done;
  }

  protocol::Client& client_;
  std::uint32_t job_;
  bool is_s3_;
  WrittenOutputs written_;
};

}  // namespace

std::string free_folder(const std::string& wanted) {
  std::string folder = wanted;
  for (int i = 2; i <= most_numbered_folders && !check_is_free(folder); ++i) {
    folder = wanted + '.' + std::to_string(i);
  }
  return folder;
}

Result<void> check_is_free(const std::string& folder) {
  if (base::is_s3_url(folder)) return s3_upload().check(s3_prefix(folder) + "/FILE");
  if (folder.find("://") != std::string::npos) {
    return make_error(ErrorCode::invalid_argument, "cannot write outputs to '" + folder + "'",
                      "name a directory, or s3://BUCKET/PREFIX");
  }
  std::error_code failure;
  const fs::file_status status = fs::symlink_status(folder, failure);
  if (status.type() == fs::file_type::not_found) return {};
  if (fs::is_directory(folder, failure) && fs::is_empty(folder, failure) && !failure) return {};
  return make_error(ErrorCode::conflict, "'" + folder + "' exists and is not an empty directory",
                    "specify another directory with --output, or remove it", {.file = folder});
}

Answered result_request(std::uint32_t job, std::uint32_t replica) {
  Answered request{{"job", job}};
  if (replica != 0) request["replica"] = replica;
  return request;
}

bool is_unverified_listing(const Answered& listing) {
  const auto assurance = verify::assurance_in(listing);
  return assurance ? assurance->level == core::AssuranceLevel::unverified
                   : member(listing, "verified") == false;
}

std::string listing_warning(const Answered& listing) {
  const std::string start = "warning: job " + cell(listing, "job") + ": ";
  const std::string replica = "replica " + cell(listing, "replica");
  std::string text;
  if (is_unverified_listing(listing)) {
    text = start + "these outputs are UNVERIFIED: no quorum confirms " + replica + '\n';
  }
  if (text_in(listing, "damage").empty()) return text;
  return text + start + cell(listing, "damage") + "; using the intact files of " + replica + '\n';
}

Result<WrittenOutputs> write_outputs(protocol::Client& client, std::uint32_t job,
                                     const std::string& folder, std::uint32_t replica,
                                     const std::vector<std::string>& only) {
  return OutputWriter(client, job, folder).run(replica, only);
}

Result<void> write_new_output(const std::string& folder, const std::string& name,
                              std::string_view text, const std::string& series) {
  if (!base::is_s3_url(folder)) {
    auto done = base::make_folders(folder);
    if (done) done = check_is_free(folder + '/' + name);
    return done ? base::write_file(folder + '/' + name, text) : done;
  }
  const auto file = base::make_unnamed_file();
  if (!file) return file.error();
  if (!base::write_all(file->get(), text)) return base::system_error("write", name, errno);
  return s3_upload().put({s3_prefix(folder) + '/' + name,
                          file->get(),
                          text.size(),
                          to_hex(base::sha256(text)),
                          {"nexa-verified: false"},
                          series});
}

Result<Answered> write_result_archive(protocol::Client& client, std::uint32_t job,
                                      const std::string& file, bool with_environment) {
  // A file that cannot be written is found before nexad packs anything.
  auto archive = base::AtomicFile::create(file);
  if (!archive) return archive.error();
  const auto answer =
      client.call("job.archive", Answered{{"job", job}, {"with_environment", with_environment}});
  if (!answer) return answer.error();
  if (auto complete = need(answer->result, {"bytes", "signature"}); !complete) {
    return complete.error();
  }
  if (!answer->descriptor.is_open()) {
    return make_error(ErrorCode::corrupt, "invalid response from nexad: missing job archive");
  }
  std::int64_t bytes = 0;
  auto copied = read_all(answer->descriptor, "the archive", [&](std::string_view part) {
    bytes += static_cast<std::int64_t>(part.size());
    return archive->write(part);
  });
  if (!copied) return copied.error();
  if (bytes != number_in(answer->result, "bytes")) {
    return make_error(ErrorCode::corrupt, "the archive has " + std::to_string(bytes) +
                                              " bytes instead of " + cell(answer->result, "bytes"));
  }
  if (auto signed_it = base::write_file(file + ".minisig", text_in(answer->result, "signature"));
      !signed_it) {
    return signed_it.error();
  }
  if (auto done = archive->commit(); !done) return done.error();
  return answer->result;
}

}  // namespace nexa::cli
