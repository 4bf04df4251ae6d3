#include "base/sql/sqlite_file.hpp"

#include <sqlite3.h>
#include <unistd.h>
#include <zlib.h>

#include <algorithm>
#include <array>
#include <bit>
#include <chrono>
#include <cstdint>
#include <cstring>
#include <map>
#include <new>
#include <span>
#include <string_view>
#include <thread>
#include <utility>

#include "base/os/storage.hpp"

namespace nexa::base {
namespace {

using core::Result;

constexpr const char* checked_vfs_name = "nexa-checked";
constexpr int sqlite_page_bytes = 4096;
/// It has two bits set, so that no flipped bit makes a file look like one without checksums.
constexpr int reserved_page_bytes = 12;
// Offsets in the header of a database.
constexpr int place_of_reserved_bytes = 20;
constexpr int place_of_page_count = 28;

/// Follows the system's file object in memory.
struct CheckedMethods {
  sqlite3_io_methods methods;
  const sqlite3_io_methods* plain;
  /// By offset, for a write-ahead log. SQLite verifies the log only when it recovers it, and its
  /// checksum of a frame leaves no way to store ours in the page.
  std::map<sqlite3_int64, std::array<unsigned char, 4>>* logged_checksums;
};

const CheckedMethods& checked_methods(const sqlite3_file* file) {
  return *reinterpret_cast<const CheckedMethods*>(file->pMethods);
}

const sqlite3_io_methods& plain_methods(const sqlite3_file* file) {
  return *checked_methods(file).plain;
}

sqlite3_int64 big_endian_number(std::span<const unsigned char> bytes) {
  return std::ranges::fold_left(bytes, sqlite3_int64{0}, [](sqlite3_int64 high, unsigned char low) {
    return high * 256 + low;
  });
}

/// It depends on the offset, so that a page which was written to the wrong place is noticed.
std::array<unsigned char, 4> page_checksum(const unsigned char* page, sqlite3_int64 offset) {
  auto sum = static_cast<std::uint32_t>(
      ::crc32(static_cast<uLong>(offset / sqlite_page_bytes + 1), page, sqlite_page_bytes - 4));
  if constexpr (std::endian::native == std::endian::big) sum = std::byteswap(sum);
  return std::bit_cast<std::array<unsigned char, 4>>(sum);
}

int read_checked_page(sqlite3_file* file, void* buffer, int bytes, sqlite3_int64 offset) {
  constexpr int smallest_page = 512;  // SQLite also reads parts of the header
  const int status = plain_methods(file).xRead(file, buffer, bytes, offset);
  if (bytes < smallest_page || (status != SQLITE_OK && status != SQLITE_IOERR_SHORT_READ))
    return status;
  const auto* const page = static_cast<const unsigned char*>(buffer);
  const bool is_sound = bytes == sqlite_page_bytes &&
                        std::memcmp(page_checksum(page, offset).data(), page + bytes - 4, 4) == 0;
  return is_sound ? SQLITE_OK : SQLITE_IOERR_DATA;
}

int write_checked_page(sqlite3_file* file, const void* buffer, int bytes, sqlite3_int64 offset) {
  // In SQLite's own copy, from which it writes the rollback journal.
  auto* const page = static_cast<unsigned char*>(const_cast<void*>(buffer));  // NOLINT
  if (bytes != sqlite_page_bytes ||
      (offset == 0 && page[place_of_reserved_bytes] != reserved_page_bytes))
    return SQLITE_IOERR_DATA;
  std::ranges::copy(page_checksum(page, offset), page + bytes - 4);
  return plain_methods(file).xWrite(file, page, bytes, offset);
}

/// A rollback journal holds each page with its checksum, after its number.
int read_journal(sqlite3_file* file, void* buffer, int bytes, sqlite3_int64 offset) {
  int status = plain_methods(file).xRead(file, buffer, bytes, offset);
  if (status != SQLITE_OK || bytes != sqlite_page_bytes) return status;
  std::array<unsigned char, 4> number{};
  status = plain_methods(file).xRead(file, number.data(), 4, offset - 4);
  if (status != SQLITE_OK) return status;
  const auto* const page = static_cast<const unsigned char*>(buffer);
  const auto sum = page_checksum(page, (big_endian_number(number) - 1) * sqlite_page_bytes);
  return std::memcmp(sum.data(), page + bytes - 4, 4) == 0 ? SQLITE_OK : SQLITE_IOERR_DATA;
}

int write_log(sqlite3_file* file, const void* buffer, int bytes, sqlite3_int64 offset) {
  if (bytes == sqlite_page_bytes) {
    (*checked_methods(file).logged_checksums)[offset] =
        page_checksum(static_cast<const unsigned char*>(buffer), offset);
  }
  return plain_methods(file).xWrite(file, buffer, bytes, offset);
}

int read_log(sqlite3_file* file, void* buffer, int bytes, sqlite3_int64 offset) {
  const int status = plain_methods(file).xRead(file, buffer, bytes, offset);
  if (status != SQLITE_OK || bytes < sqlite_page_bytes) return status;
  const int header = bytes - sqlite_page_bytes;  // recovery reads the page with its frame header
  const auto sum = page_checksum(static_cast<unsigned char*>(buffer) + header, offset + header);
  const auto known = checked_methods(file).logged_checksums->emplace(offset + header, sum).first;
  return known->second == sum ? SQLITE_OK : SQLITE_IOERR_DATA;
}

int close_log(sqlite3_file* file) {
  delete checked_methods(file).logged_checksums;  // NOLINT: SQLite owns the file object
  return plain_methods(file).xClose(file);
}

bool has_checksums(const sqlite3_file* database) {
  return database->pMethods != nullptr && database->pMethods->xRead == read_checked_page;
}

bool needs_checks(const char* name, sqlite3_file* file, int flags) {
  if ((flags & (SQLITE_OPEN_MAIN_JOURNAL | SQLITE_OPEN_WAL)) != 0)
    return has_checksums(sqlite3_database_file_object(name));
  if ((flags & SQLITE_OPEN_MAIN_DB) == 0) return false;
  std::array<char, place_of_reserved_bytes + 1> header{};
  return file->pMethods->xRead(file, header.data(), header.size(), 0) != SQLITE_OK ||
         header.back() != 0 || std::string_view(header.data()) != "SQLite format 3";
}

int open_checked(sqlite3_vfs* vfs, const char* name, sqlite3_file* file, int flags, int* got) {
  sqlite3_vfs* const plain = sqlite3_vfs_find(nullptr);
  const int status = plain->xOpen(plain, name, file, flags, got);
  if (status != SQLITE_OK || !needs_checks(name, file, flags)) return status;
  auto* const checked = new (reinterpret_cast<char*>(file) + vfs->szOsFile - sizeof(CheckedMethods))
      CheckedMethods{*file->pMethods, file->pMethods, nullptr};
  checked->methods.iVersion = std::min(checked->methods.iVersion, 2);  // no mmap
  if ((flags & SQLITE_OPEN_MAIN_DB) != 0) {
    checked->methods.xRead = read_checked_page;
    checked->methods.xWrite = write_checked_page;
  } else if ((flags & SQLITE_OPEN_WAL) != 0) {
    checked->logged_checksums =
        new std::map<sqlite3_int64, std::array<unsigned char, 4>>;  // NOLINT
    checked->methods.xRead = read_log;
    checked->methods.xWrite = write_log;
    checked->methods.xClose = close_log;
  } else {
    checked->methods.xRead = read_journal;
  }
  file->pMethods = &checked->methods;
  return status;
}

Result<SqliteFile> connect_to_file(const std::string& path, bool read_only) {
  [[maybe_unused]] static const int registered = [] {
    static sqlite3_vfs vfs = *sqlite3_vfs_find(nullptr);
    vfs.zName = checked_vfs_name;
    vfs.szOsFile += static_cast<int>(sizeof(CheckedMethods));
    vfs.xOpen = open_checked;
    return sqlite3_vfs_register(&vfs, 0);
  }();
  const int flags = read_only ? SQLITE_OPEN_READONLY : SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE;
  // SQLite would take a relative path that begins with "file:" for a URI.
  const std::string name = path.starts_with('/') ? path : "./" + path;
  sqlite3* handle = nullptr;
  const int status = sqlite3_open_v2(name.c_str(), &handle, flags, checked_vfs_name);
  SqliteFile database(handle);
  if (status != SQLITE_OK) return sqlite_error(handle, path);
  constexpr int wait_for_lock_ms = 5000;  // an administrator's sqlite3 may hold one for a moment
  sqlite3_busy_timeout(handle, wait_for_lock_ms);
  return database;
}

/// Null if it has no checksums.
sqlite3_file* checked_file_of(sqlite3* database) {
  sqlite3_file* file = nullptr;
  sqlite3_file_control(database, "main", SQLITE_FCNTL_FILE_POINTER, static_cast<void*>(&file));
  return has_checksums(file) ? file : nullptr;
}

/// For a new file, and for the copy that VACUUM makes.
void reserve_room_for_checksums(sqlite3* database) {
  int reserved = reserved_page_bytes;
  sqlite3_file_control(database, "main", SQLITE_FCNTL_RESERVE_BYTES, &reserved);
}

/// Replaces the file atomically by a copy with checksums.
Result<void> add_page_checksums(SqliteFile database, const std::string& path) {
  const std::string copy = (path.starts_with('/') ? path : "./" + path) + ".new";
  for (const char* const suffix : {"", "-journal"}) ::unlink((copy + suffix).c_str());
  const std::unique_ptr<char, void (*)(void*)> vacuum(
      sqlite3_mprintf("VACUUM INTO %Q", copy.c_str()), sqlite3_free);
  // No write-ahead log may outlast the old file.
  int status = sqlite3_exec(database.get(), "PRAGMA journal_mode = DELETE", nullptr, {}, nullptr);
  reserve_room_for_checksums(database.get());
  if (status == SQLITE_OK)
    status = sqlite3_exec(database.get(), vacuum.get(), nullptr, {}, nullptr);
  Result<void> done = status == SQLITE_OK ? Result<void>() : sqlite_error(database.get(), path);
  database.reset();
  if (done) {
    const auto file = posix_storage().open(copy, Storage::Mode::update);
    done = file ? (*file)->sync() : file.error();
  }
  if (done) done = posix_storage().rename(copy, path);
  if (done) return posix_storage().sync_folder_of(path);
  ::unlink(copy.c_str());
  return done;
}

core::Error damaged_page(const std::string& path, const std::string& message) {
  return core::make_error(core::ErrorCode::corrupt, message, {},
                          {.file = path, .line = 0, .column = 0});
}

/// Zero if all pages are sound; otherwise the number of the first that is not.
sqlite3_int64 first_damaged_page(sqlite3_file* file, sqlite3_int64 from) {
  std::array<unsigned char, sqlite_page_bytes> page{};
  if (read_checked_page(file, page.data(), sqlite_page_bytes, 0) != SQLITE_OK) return 1;
  const sqlite3_int64 pages = big_endian_number(std::span(page).subspan(place_of_page_count, 4));
  for (sqlite3_int64 number = from; number <= pages; ++number) {
    constexpr sqlite3_int64 lock_offset = sqlite3_int64{1} << 30;  // SQLite never writes this page
    const sqlite3_int64 offset = (number - 1) * sqlite_page_bytes;
    if (offset != lock_offset &&
        read_checked_page(file, page.data(), sqlite_page_bytes, offset) != SQLITE_OK)
      return number;
  }
  return 0;
}

}  // namespace

void SqliteCloser::operator()(sqlite3* database) const {
  sqlite3_close_v2(database);
}

core::Error sqlite_error(sqlite3* database, const std::string& path) {
  if (sqlite3_extended_errcode(database) == SQLITE_IOERR_DATA)
    return damaged_page(path, "the checksum of a page does not match");
  const int code = sqlite3_errcode(database);
  core::Error error = damaged_page(path, sqlite3_errmsg(database));
  if (code != SQLITE_CORRUPT && code != SQLITE_NOTADB && code != SQLITE_ERROR)
    error.code = core::ErrorCode::io;
  return error;
}

Result<SqliteFile> open_sqlite_file(const std::string& path, bool read_only) {
  auto database = connect_to_file(path, read_only);
  if (!database || read_only) return database;
  if (checked_file_of(database->get()) == nullptr) {
    // After an error such as a full disk, the file is used as it is until the next attempt.
    const auto done = add_page_checksums(std::move(*database), path);
    if (!done && done.error().code == core::ErrorCode::corrupt) return done.error();
    database = connect_to_file(path, false);
    if (!database || !done) return database;
  }
  reserve_room_for_checksums(database->get());
  // Purged records must not stay in free pages, and without it SQLite leaves some pages unwritten.
  if (sqlite3_exec(database->get(), "PRAGMA secure_delete = ON", nullptr, {}, nullptr) != SQLITE_OK)
    return sqlite_error(database->get(), path);
  return database;
}

Result<bool> verify_sqlite_file(const std::string& path) {
  // Through SQLite, because closing another descriptor would release this process's locks.
  const auto database = connect_to_file(path, true);
  if (!database) return database.error();
  sqlite3_file* const file = checked_file_of(database->get());
  if (file == nullptr) return false;
  // A page that is being written fails for a moment only.
  constexpr int most_looks = 4;
  sqlite3_int64 page = 1;
  for (int looks = 0; looks < most_looks; ++looks) {
    const sqlite3_int64 earlier = std::exchange(page, first_damaged_page(file, page));
    if (page == 0) return true;
    if (page > earlier) looks = 0;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  return damaged_page(path, "the checksum of page " + std::to_string(page) + " does not match");
}

}  // namespace nexa::base
