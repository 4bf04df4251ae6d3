#include "verify/attest/archive.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/os/atomic_file.hpp"
#include "base/os/byte_source.hpp"
#include "base/os/chunk_bytes.hpp"
#include "base/os/file_error.hpp"
#include "base/os/posix_file.hpp"
#include "base/text/hex.hpp"
#include "base/tree/output_tree.hpp"
#include "verify/attest/evidence_files.hpp"
#include "verify/attest/manifest.hpp"
#include "verify/attest/statement_names.hpp"
#include "verify/attest/tar.hpp"

namespace nexa::verify {
namespace {

using core::ErrorCode;
using core::Result;
namespace fs = std::filesystem;

constexpr std::string_view tree_suffix = ".evidence/tree.json";

/// Nothing if the text is no `nexa.tree/1`.
std::optional<std::vector<base::TreeEntry>> parse_tree_entries(const std::string& text) {
  std::vector<base::TreeEntry> entries;
  try {
    const auto document = nlohmann::json::parse(text);
    for (const auto& row : document.at("entries")) {
      const auto digest = base::digest_of_hex(row.at("sha256").get<std::string>());
      if (!digest) return std::nullopt;
      base::TreeEntry& entry = entries.emplace_back();
      entry.name = row.at("name").get<std::string>();
      entry.executable = row.value("executable", false);
      entry.sha256 = *digest;
      for (const base::TreeEntryKind kind :
           {base::TreeEntryKind::folder, base::TreeEntryKind::link}) {
        if (row.at("kind").get<std::string>() == base::name_of(kind)) entry.kind = kind;
      }
    }
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
  return entries;
}

/// Takes the files of an archive one after another, and keeps the text of those that say what the
/// others are.
class Collector {
 public:
  explicit Collector(Archive& archive) : archive_(archive) {}

  Result<void> begin(const std::string& name) {
    name_ = name;
    text_ = nullptr;
    if (!names_.insert(name).second) {
      return base::file_error(ErrorCode::conflict, "duplicate file '" + name + "' in the archive",
                              "", archive_.path);
    }
    if (name == manifest_name) {
      text_ = &archive_.manifest.emplace();
    } else if (name.ends_with(bundle_suffix) && name.find('/') == std::string::npos) {
      if (!archive_.bundle_name.empty()) {
        return base::file_error(
            ErrorCode::conflict,
            "the archive has two bundles, '" + archive_.bundle_name + "' and '" + name + "'", "",
            archive_.path);
      }
      archive_.bundle_name = name;
      text_ = &archive_.bundle;
    } else if (name.contains(".evidence/") && name.ends_with(".json") &&
               name.find('/') == name.rfind('/')) {
      text_ = &archive_.evidence[name];
    }
    return {};
  }

  Result<void> add(std::string_view bytes) {
    digest_.add(bytes);
    if (text_ == nullptr) return {};
    if (text_->size() + bytes.size() > most_bundle_bytes) {
      return base::file_error(ErrorCode::limit_exceeded, "'" + name_ + "' is larger than 64 MiB",
                              "", archive_.path);
    }
    *text_ += bytes;
    return {};
  }

  void end() { archive_.files.push_back({.name = name_, .sha256 = digest_.finish()}); }

 private:
  Archive& archive_;
  std::string name_;
  std::string* text_ = nullptr;
  std::set<std::string> names_;
  base::Sha256Stream digest_;
};

/// Hands over the bytes of a file, which is not followed if it is a link.
template <class Use>
Result<void> read_through(const std::string& path, Use use) {
  const base::FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  if (!file.is_open()) return base::system_error("open", path, errno);
  std::vector<char> buffer(base::chunk_bytes);
  while (true) {
    const ssize_t count = ::read(file.get(), buffer.data(), buffer.size());
    if (count == 0) return {};
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return base::system_error("read", path, errno);
    auto used = use(std::string_view(buffer.data(), static_cast<std::size_t>(count)));
    if (!used) return used;
  }
}

Result<std::vector<std::string>> names_in(const std::string& folder) {
  std::vector<std::string> names;
  std::error_code failure;
  fs::recursive_directory_iterator at(folder, failure);
  for (; !failure && at != fs::recursive_directory_iterator(); at.increment(failure)) {
    const fs::file_status status = at->symlink_status(failure);
    if (failure) break;
    if (fs::is_directory(status)) continue;
    const std::string name = at->path().lexically_relative(folder).generic_string();
    if (!fs::is_regular_file(status)) {
      return base::file_error(ErrorCode::unsupported,
                              "'" + name + "' is neither a file nor a directory",
                              "links and devices cannot be archived", folder);
    }
    if (!is_relative_path(name)) {
      return base::file_error(ErrorCode::unsupported, "a file name is too long or invalid", "",
                              folder);
    }
    names.push_back(name);
  }
  if (failure) return base::system_error("read", folder, failure.value());
  std::sort(names.begin(), names.end());
  return names;
}

Result<Archive> read_folder(const std::string& path) {
  const auto names = names_in(path);
  if (!names) return names.error();
  Archive archive;
  archive.path = path;
  Collector collector(archive);
  for (const std::string& name : *names) {
    if (auto begun = collector.begin(name); !begun) return begun.error();
    const auto add = [&collector](std::string_view bytes) { return collector.add(bytes); };
    if (auto read = read_through(path + '/' + name, add); !read) return read.error();
    collector.end();
  }
  return archive;
}

Result<Archive> read_packed(const std::string& path) {
  auto source = base::open_bytes(path);
  if (!source) return source.error();
  Archive archive;
  archive.path = path;
  Collector collector(archive);
  const TarVisitor visitor{
      .begin = [&collector](const std::string& name,
                            std::uint64_t /*size*/) { return collector.begin(name); },
      .data = [&collector](std::string_view bytes) { return collector.add(bytes); },
      .end =
          [&collector]() {
            collector.end();
            return Result<void>{};
          }};
  if (auto read = read_tar(**source, visitor); !read) return read.error();
  return archive;
}

class ArchiveCheck {
 public:
  ArchiveCheck(const Archive& archive, BundleReport& report) : archive_(archive), report_(report) {
    for (const OutputFile& file : archive.files) present_.emplace(file.name, file.sha256);
  }

  void check_manifest() {
    if (!archive_.manifest) return fail("missing manifest " + std::string(manifest_name), "");
    const auto listed = parse_manifest(*archive_.manifest, archive_.path);
    if (!listed) {
      return fail(std::string(manifest_name) + ", line " +
                      std::to_string(listed.error().where.line) + ": " + listed.error().message,
                  listed.error().hint);
    }
    std::set<std::string> names{std::string(manifest_name)};
    for (const OutputFile& entry : *listed) {
      names.insert(entry.name);
      compare(entry, "listed in " + std::string(manifest_name));
    }
    for (const OutputFile& file : archive_.files) {
      if (names.count(file.name) == 0) {
        fail("'" + file.name + "' is not listed in " + std::string(manifest_name),
             "it was added after the manifest was written");
      }
    }
  }

  void check_bundle_is(const core::Digest& bundle) {
    if (archive_.bundle_name.empty()) return fail("missing bundle", "");
    const core::Digest& found = present_.at(archive_.bundle_name);
    if (found == bundle) return;
    fail(
        "the archived bundle '" + archive_.bundle_name + "' differs from the bundle being verified",
        "its SHA-256 is " + to_hex(found));
  }

  void check_outputs() {
    const std::vector<OutputFile>* outputs = report_.outputs();
    if (outputs == nullptr) return;
    const bool is_whole = outputs->size() == 1 && outputs->front().name == "outputs.tree" &&
                          !present_.contains("outputs.tree") && !archive_.bundle_name.empty();
    if (is_whole) return check_tree(outputs->front().sha256);
    std::set<std::string> names;
    for (const OutputFile& output : *outputs) {
      names.insert(output.name);
      compare(output, "in the attestation");
    }
    for (const std::string& name : files_beside(names)) {
      if (archive_.is_signed) {
        report_.notes.push_back("no node attests '" + name + "'");
      } else {
        fail("'" + name + "' is neither attested nor signed",
             "anyone could have added it; the archive's signature is in a file named *.minisig");
      }
    }
  }

 private:
  [[nodiscard]] std::string job() const {
    const std::string& bundle = archive_.bundle_name;
    return bundle.empty() ? "" : bundle.substr(0, bundle.size() - bundle_suffix.size());
  }

  /// The files that are neither among these outputs nor part of the evidence.
  [[nodiscard]] std::vector<std::string> files_beside(const std::set<std::string>& outputs) const {
    const std::string evidence =
        (report_.verdict ? report_.verdict->verdict.job : job()) + ".evidence/";
    std::vector<std::string> names;
    for (const OutputFile& file : archive_.files) {
      if (!outputs.contains(file.name) && file.name != manifest_name &&
          file.name != archive_.bundle_name && !file.name.starts_with(evidence))
        names.push_back(file.name);
    }
    return names;
  }

  /// For a result with no files, or with more than an attestation can list.
  void check_tree(const core::Digest& attested) {
    const std::string name = job() + std::string(tree_suffix);
    const auto text = archive_.evidence.find(name);
    if (text == archive_.evidence.end()) return fail("'" + name + "' is missing", "");
    const auto entries = parse_tree_entries(text->second);
    if (!entries || base::digest_of(*entries) != attested) {
      return fail("'" + name + "' does not match the digest in the attestation", "");
    }
    std::set<std::string> names;
    for (const base::TreeEntry& entry : *entries) {
      if (entry.kind != base::TreeEntryKind::file) continue;
      names.insert(entry.name);
      compare({.name = entry.name, .sha256 = entry.sha256}, "in the attested tree");
    }
    for (const std::string& other : files_beside(names))
      fail("'" + other + "' is not in the attested tree", "");
  }

  void fail(std::string message, std::string hint) {
    report_.failures.push_back({.check = "archive",
                                .line = 0,
                                .message = "'" + archive_.path + "': " + std::move(message),
                                .hint = std::move(hint)});
  }

  void compare(const OutputFile& expected, const std::string& how) {
    const auto found = present_.find(expected.name);
    if (found == present_.end()) return fail("'" + expected.name + "' is missing", "it is " + how);
    if (found->second == expected.sha256) return;
    fail("'" + expected.name + "' does not match the digest " + how,
         "its SHA-256 is " + to_hex(found->second) + ", but the digest " + how + " is " +
             to_hex(expected.sha256));
  }

  const Archive& archive_;
  BundleReport& report_;
  std::map<std::string, core::Digest> present_;
};

bool is_inside(const std::string& path, const std::string& folder) {
  std::error_code ignored;
  const fs::path inner = fs::weakly_canonical(path, ignored);
  const fs::path outer = fs::weakly_canonical(folder, ignored);
  const fs::path relative = inner.lexically_relative(outer);
  return !relative.empty() && *relative.begin() != "..";
}

Result<void> put_text(TarWriter& tar, const std::string& name, const std::string& text) {
  if (auto begun = tar.begin(name, text.size()); !begun) return begun;
  return tar.data(text);
}

/// Copies a file into the archive, and makes sure that it is the one of the list.
Result<void> put_file(TarWriter& tar, const std::string& folder, const OutputFile& file) {
  const std::string path = folder + '/' + file.name;
  const core::Error changed =
      base::file_error(ErrorCode::conflict, "the file changed while it was being archived",
                       "archive the result after the job has finished", path);
  std::error_code failure;
  std::uint64_t left = fs::file_size(path, failure);
  if (failure) return base::system_error("read", path, failure.value());
  if (auto begun = tar.begin(file.name, left); !begun) return begun;
  base::Sha256Stream digest;
  auto copied = read_through(path, [&](std::string_view bytes) -> Result<void> {
    if (bytes.size() > left) return changed;
    left -= bytes.size();
    digest.add(bytes);
    return tar.data(bytes);
  });
  if (!copied) return copied;
  if (left != 0 || digest.finish() != file.sha256) return changed;
  return {};
}

}  // namespace

Result<Archive> read_archive(const std::string& path) {
  std::error_code ignored;
  return fs::is_directory(path, ignored) ? read_folder(path) : read_packed(path);
}

void check_archive(const Archive& archive, const core::Digest& bundle, BundleReport& report) {
  ArchiveCheck check(archive, report);
  check.check_manifest();
  check.check_bundle_is(bundle);
  check.check_outputs();
  check_evidence_files(archive, report);
}

Result<void> write_archive(const std::string& folder, const std::string& path) {
  if (is_inside(path, folder)) {
    return base::file_error(
        ErrorCode::invalid_argument,
        "the archive '" + path + "' would be inside the directory being archived",
        "write it to another directory", path);
  }
  Result<Archive> archive = read_folder(folder);
  if (!archive) return archive.error();
  if (archive->bundle_name.empty()) {
    return base::file_error(ErrorCode::invalid_argument,
                            "'" + folder + "' has no file JOB" + std::string(bundle_suffix),
                            "put the attestation bundle in the directory", folder);
  }
  std::erase_if(archive->files, [](const OutputFile& file) { return file.name == manifest_name; });
  auto out = base::AtomicFile::create(path);
  if (!out) return out.error();
  TarWriter tar(*out);
  auto put = put_text(tar, std::string(manifest_name), manifest_text(archive->files));
  if (!put) return put;
  for (const OutputFile& file : archive->files) {
    if (put = put_file(tar, folder, file); !put) return put;
  }
  if (put = tar.finish(); !put) return put;
  return out->commit();
}

}  // namespace nexa::verify
