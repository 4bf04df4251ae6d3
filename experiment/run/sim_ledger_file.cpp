#include "experiment/run/sim_ledger_file.hpp"

#include <utility>

#include "base/os/atomic_file.hpp"
#include "base/os/storage.hpp"
#include "core/assert.hpp"
#include "ledger/accounts/ledger.hpp"

namespace nexa::experiment {

using core::Result;

/// Hands out the one file that `PartialPath` made. The journal's lock is then the lock which the
/// path keeps until the file has its name.
class SimLedgerFile::Storage final : public base::Storage {
 public:
  explicit Storage(base::PartialPath partial) : partial_(std::move(partial)) {}

  Result<std::unique_ptr<base::StorageFile>> open(const std::string& path, Mode mode) override {
    NEXA_ASSERT(path == partial_.path() && mode == Mode::update, "a journal is one file");
    Result<base::FileDescriptor> file = partial_.open();
    if (!file) return std::move(file).error();
    return base::as_storage_file(path, std::move(*file));
  }

  Result<void> rename(const std::string& from, const std::string& to) override {
    return base::posix_storage().rename(from, to);
  }

  Result<void> sync_folder_of(const std::string& path) override {
    return base::posix_storage().sync_folder_of(path);
  }

  Result<void> commit() { return partial_.commit(); }

 private:
  base::PartialPath partial_;
};

SimLedgerFile::SimLedgerFile(std::unique_ptr<Storage> storage) : storage_(std::move(storage)) {}
SimLedgerFile::SimLedgerFile(SimLedgerFile&&) noexcept = default;
SimLedgerFile::~SimLedgerFile() = default;

Result<SimLedgerFile> SimLedgerFile::create(const std::string& path) {
  Result<base::PartialPath> partial = base::PartialPath::choose(path);
  if (!partial) return std::move(partial).error();
  if (partial->is_direct()) {
    return core::Error{
        .code = core::ErrorCode::unsupported,
        .message = "cannot write a journal to '" + path + "': not a regular file",
        .hint = "specify a regular file; only CSV and JSON can be written to a pipe or device",
        .where = {.file = path, .line = 0, .column = 0}};
  }
  SimLedgerFile file(std::make_unique<Storage>(std::move(*partial)));
  ledger::Ledger nothing;
  auto opened = journal::LedgerJournal::open(
      *file.storage_, {.journal = path, .checkpoint = {}, .memory = {}}, nothing);
  if (!opened) return opened.error();
  file.journal_ = std::move(*opened);
  return file;
}

Result<void> SimLedgerFile::commit() {
  if (auto done = journal_->commit(); !done) return done;
  journal_.reset();
  return storage_->commit();
}

}  // namespace nexa::experiment
