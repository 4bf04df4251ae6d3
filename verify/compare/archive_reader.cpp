#include "verify/compare/archive_reader.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <clocale>
#include <memory>
#include <utility>

#include "base/os/shared_library.hpp"
#include "verify/compare/result_file.hpp"

namespace nexa::verify::compare {
namespace {

using core::Result;

struct ArchiveLibrary {
  decltype(&::archive_read_new) create = nullptr;
  decltype(&::archive_read_free) destroy = nullptr;
  decltype(&::archive_read_set_options) set_options = nullptr;
  decltype(&::archive_read_open_fd) open = nullptr;
  decltype(&::archive_read_next_header) next = nullptr;
  decltype(&::archive_read_data) read = nullptr;
  decltype(&::archive_error_string) error = nullptr;
  decltype(&::archive_format) format = nullptr;
  decltype(&::archive_entry_pathname) pathname = nullptr;
  decltype(&::archive_entry_mode) mode = nullptr;
  decltype(&::archive_entry_symlink) symlink = nullptr;
  decltype(&::archive_entry_hardlink) hardlink = nullptr;
  using Support = int (*)(archive*);
  Support tar = nullptr, zip = nullptr, raw = nullptr, empty = nullptr;
  std::array<Support, 4> filters{};
};

Result<ArchiveLibrary> load_archive_library() {
  const std::string hint = "install the Debian package 'libarchive13'";
  const auto shared = base::SharedLibrary::load("libarchive.so.13", hint);
  if (!shared) return shared.error();
  ArchiveLibrary library;
  const bool complete = shared->find("archive_read_new", library.create) &&
                        shared->find("archive_read_free", library.destroy) &&
                        shared->find("archive_read_set_options", library.set_options) &&
                        shared->find("archive_read_open_fd", library.open) &&
                        shared->find("archive_read_next_header", library.next) &&
                        shared->find("archive_read_data", library.read) &&
                        shared->find("archive_error_string", library.error) &&
                        shared->find("archive_format", library.format) &&
                        shared->find("archive_entry_pathname", library.pathname) &&
                        shared->find("archive_entry_mode", library.mode) &&
                        shared->find("archive_entry_symlink", library.symlink) &&
                        shared->find("archive_entry_hardlink", library.hardlink) &&
                        shared->find("archive_read_support_format_tar", library.tar) &&
                        shared->find("archive_read_support_format_zip", library.zip) &&
                        shared->find("archive_read_support_format_raw", library.raw) &&
                        shared->find("archive_read_support_format_empty", library.empty) &&
                        shared->find("archive_read_support_filter_gzip", library.filters[0]) &&
                        shared->find("archive_read_support_filter_bzip2", library.filters[1]) &&
                        shared->find("archive_read_support_filter_xz", library.filters[2]) &&
                        shared->find("archive_read_support_filter_zstd", library.filters[3]);
  if (complete) return library;
  return core::make_error(core::ErrorCode::unsupported, "libarchive.so.13 is too old", hint);
}

/// libarchive converts names to the encoding of the locale, and in "C" drops those beyond ASCII.
class Utf8Locale {
 public:
  Utf8Locale() : own_(::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr)), before_(::uselocale(own_)) {}
  Utf8Locale(const Utf8Locale&) = delete;
  Utf8Locale& operator=(const Utf8Locale&) = delete;
  ~Utf8Locale() {
    ::uselocale(before_);
    if (own_ != nullptr) ::freelocale(own_);
  }

 private:
  locale_t own_;
  locale_t before_;
};

enum class Container : std::uint8_t { zip, tar_or_none, none };

/// One pass over a file.
class ArchivePass {
 public:
  ArchivePass(const ArchiveLibrary& library, const ArchiveVisitor& visitor)
      : library_(library), visitor_(visitor), reader_(library.create(), library.destroy) {}

  Result<void> run(const std::string& path, Container container) {
    const auto file = open_result_file(path, Links::refuse);
    if (!file) return file.error();
    if (!reader_) return base::system_error("read", path, ENOMEM);
    enable(container);
    if (library_.open(reader_.get(), file->descriptor.get(), block_bytes) != ARCHIVE_OK) {
      return damaged();
    }
    while (true) {
      archive_entry* entry = nullptr;
      const int status = library_.next(reader_.get(), &entry);
      if (status == ARCHIVE_EOF) return {};
      if (status != ARCHIVE_OK && status != ARCHIVE_WARN) return damaged();
      if (auto done = visit(entry); !done) return done;
    }
  }

 private:
  static constexpr std::size_t block_bytes = std::size_t{64} << 10;

  void enable(Container container) {
    if (container == Container::zip) {
      library_.zip(reader_.get());
      return;
    }
    for (const auto filter : library_.filters) filter(reader_.get());
    library_.raw(reader_.get());
    library_.empty(reader_.get());
    if (container == Container::none) return;
    library_.tar(reader_.get());
    // Otherwise whatever follows the first end marker would not be compared.
    library_.set_options(reader_.get(), "tar:read_concatenated_archives");
  }

  [[nodiscard]] core::Error damaged() const {
    const char* const reason = library_.error(reader_.get());
    return core::make_error(core::ErrorCode::corrupt,
                            std::string("corrupt archive: ") + (reason ? reason : "unreadable"));
  }

  [[nodiscard]] std::string kind_of_member(archive_entry* entry) const {
    if (const char* target = library_.symlink(entry)) {
      return "a link to '" + std::string(target) + "'";
    }
    if (const char* target = library_.hardlink(entry)) {
      return "a hard link to '" + std::string(target) + "'";
    }
    const mode_t mode = library_.mode(entry);
    if (S_ISDIR(mode)) return "a directory";
    if (!S_ISREG(mode)) return "a special file";
    if ((mode & (S_ISUID | S_ISGID)) != 0) return "a setuid or setgid file";
    return (mode & S_IXUSR) != 0 ? "an executable file" : "a file";
  }

  Result<void> visit(archive_entry* entry) {
    ArchiveMember member{.name = "", .kind = kind_of_member(entry)};
    // The name in a gzip header is metadata.
    if (library_.format(reader_.get()) != ARCHIVE_FORMAT_RAW) {
      const char* const name = library_.pathname(entry);
      if (name == nullptr) return damaged();
      member.name = name;
    }
    const auto is_wanted = visitor_.member(member);
    if (!is_wanted) return is_wanted.error();
    for (bool has_more = *is_wanted; has_more;) {
      const la_ssize_t count = library_.read(reader_.get(), buffer_.data(), buffer_.size());
      if (count < 0) return damaged();
      auto used = visitor_.data({buffer_.data(), static_cast<std::size_t>(count)});
      if (!used) return used;
      has_more = count > 0;
    }
    return {};
  }

  const ArchiveLibrary& library_;
  const ArchiveVisitor& visitor_;
  std::unique_ptr<archive, int (*)(archive*)> reader_;
  std::string buffer_ = std::string(block_bytes, '\0');
};

}  // namespace

Result<std::string_view> packing_of(const std::string& path) {
  using namespace std::string_view_literals;
  struct Magic {
    std::string_view format;
    std::size_t offset;
    std::string_view bytes;
  };
  static constexpr std::array<Magic, 9> magics{{{"gzip", 0, "\x1f\x8b\x08"},
                                                {"bzip2", 4, "1AY&SY"},
                                                {"xz", 0, "\xfd\x37zXZ\0"sv},
                                                {"zstd", 0, "\x28\xb5\x2f\xfd"},
                                                {"zip", 0, "PK\3\4"},
                                                {"zip", 0, "PK\5\6"},
                                                {"tar", 257, "ustar\0"sv},
                                                {"tar", 257, "ustar  \0"sv},
                                                {"bzip2", 4, "\x17rE8P\x90"}}};
  const auto file = open_result_file(path, Links::refuse);
  if (!file) return file.error();
  std::array<char, 512> head{};
  const ssize_t count = ::pread(file->descriptor.get(), head.data(), head.size(), 0);
  if (count < 0) return base::system_error("read", path, errno);
  const std::string_view bytes(head.data(), static_cast<std::size_t>(count));
  for (const Magic& magic : magics) {
    if (magic.offset < bytes.size() && bytes.substr(magic.offset).starts_with(magic.bytes)) {
      return magic.format;
    }
  }
  return std::string_view();
}

Result<void> read_archive_members(const std::string& path, const ArchiveVisitor& visitor) {
  static const Result<ArchiveLibrary> library = load_archive_library();
  if (!library) return library.error();
  const auto format = packing_of(path);
  if (!format) return format.error();
  const Utf8Locale locale;
  const bool is_zip = *format == "zip";
  bool has_members = false;
  const ArchiveVisitor watching{.member =
                                    [&](const ArchiveMember& member) {
                                      has_members = true;
                                      return visitor.member(member);
                                    },
                                .data = visitor.data};
  auto read =
      ArchivePass(*library, watching).run(path, is_zip ? Container::zip : Container::tar_or_none);
  // Data that starts with a block of zeros looks like an empty or damaged tar archive.
  if (!is_zip && !has_members) read = ArchivePass(*library, visitor).run(path, Container::none);
  return read;
}

}  // namespace nexa::verify::compare
