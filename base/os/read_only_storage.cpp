#include "base/os/read_only_storage.hpp"

#include <utility>

namespace nexa::base {
namespace {

class UnchangedFile final : public StorageFile {
 public:
  /// Null: an empty file.
  explicit UnchangedFile(std::unique_ptr<StorageFile> file) : file_(std::move(file)) {}

  core::Result<std::size_t> read(std::uint64_t offset, std::span<char> buffer) override {
    if (!file_) return std::size_t{0};
    return file_->read(offset, buffer);
  }
  core::Result<std::size_t> write(std::uint64_t /*offset*/, std::string_view bytes) override {
    return bytes.size();
  }
  core::Result<void> truncate(std::uint64_t /*size*/) override { return {}; }
  void reserve(std::uint64_t /*until*/) override {}
  void start_writing(std::uint64_t /*offset*/, std::uint64_t /*bytes*/) override {}
  core::Result<void> sync() override { return {}; }
  core::Result<void> lock() override { return {}; }

 private:
  std::unique_ptr<StorageFile> file_;
};

class UnchangedStorage final : public Storage {
 public:
  core::Result<std::unique_ptr<StorageFile>> open(const std::string& path, Mode mode) override {
    auto file = posix_storage().open(path, Mode::read);
    if (!file && (mode == Mode::read || file.error().code != core::ErrorCode::not_found)) {
      return file;
    }
    const bool is_empty = !file || mode == Mode::empty;
    return std::unique_ptr<StorageFile>(
        std::make_unique<UnchangedFile>(is_empty ? nullptr : std::move(*file)));
  }
  core::Result<void> rename(const std::string& /*from*/, const std::string& /*to*/) override {
    return {};
  }
  core::Result<void> sync_folder_of(const std::string& /*path*/) override { return {}; }
};

}  // namespace

Storage& read_only_storage() {
  static UnchangedStorage storage;
  return storage;
}

}  // namespace nexa::base
