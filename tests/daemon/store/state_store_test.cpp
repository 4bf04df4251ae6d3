#include "daemon/store/state_store.hpp"

#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "base/os/read_file.hpp"
#include "daemon/log/fact_json.hpp"
#include "daemon/log/fact_replay.hpp"
#include "journal/ledger_statement.hpp"
#include "tests/base/scratch.hpp"
#include "tests/daemon/state/random_work.hpp"
#include "tests/ledger/statement_oracle.hpp"

namespace nexa::daemon::state_store_test {
namespace {

namespace fs = std::filesystem;
using core::Result;

/// Kills this process before its so-manyth change to a file. A write is cut in half.
class KillingStorage final : public base::Storage {
 public:
  explicit KillingStorage(int changes) : left_(changes) {}

  Result<std::unique_ptr<base::StorageFile>> open(const std::string& path, Mode mode) override {
    if (mode != Mode::read) change();
    auto file = base::posix_storage().open(path, mode);
    if (!file) return file;
    return std::unique_ptr<base::StorageFile>(std::make_unique<File>(*this, std::move(*file)));
  }
  Result<void> rename(const std::string& from, const std::string& to) override {
    change();
    return base::posix_storage().rename(from, to);
  }
  Result<void> link(const std::string& from, const std::string& to) override {
    change();
    return base::posix_storage().link(from, to);
  }
  Result<void> sync_folder_of(const std::string& /*path*/) override {
    return change(), Result<void>();
  }

 private:
  struct File final : base::StorageFile {
    File(KillingStorage& owner, std::unique_ptr<base::StorageFile> real)
        : storage(owner), file(std::move(real)) {}
    Result<std::size_t> read(std::uint64_t offset, std::span<char> buffer) override {
      return file->read(offset, buffer);
    }
    Result<std::size_t> write(std::uint64_t offset, std::string_view bytes) override {
      static_cast<void>(file->write(offset, bytes.substr(0, bytes.size() / 2 + 1)).has_value());
      storage.change();
      return file->write(offset, bytes);
    }
    Result<void> truncate(std::uint64_t size) override {
      return storage.change(), file->truncate(size);
    }
    void reserve(std::uint64_t /*until*/) override {}
    void start_writing(std::uint64_t /*offset*/, std::uint64_t /*bytes*/) override {}
    Result<void> sync() override { return storage.change(), Result<void>(); }
    Result<void> lock() override { return file->lock(); }

    KillingStorage& storage;
    std::unique_ptr<base::StorageFile> file;
  };

  void change() {
    if (--left_ == 0) ::raise(SIGKILL);
  }

  int left_;
};

std::string text_of_file(const std::string& path) {
  return base::read_file(path, std::size_t{1} << 26).value();
}

class StateStoreTest : public ::testing::Test {
 protected:
  void SetUp() override {
    store_ = open().value();
    const Founded founded{.setup = RandomSetup{}.text(),
                          .secret = base::sha256("secret"),
                          .rules = validator::RuleSet::strikes};
    ASSERT_TRUE(store_->found(founded, core::at_seconds(1)));
  }

  Result<std::unique_ptr<StateStore>> open(base::Storage& storage = base::posix_storage()) {
    store_.reset();
    return StateStore::open(storage, state_, {});
  }

  void work(int events) {
    for (int event = 0; event < events; ++event) {
      const core::Time now = work_.next_time(*store_->cluster());
      static_cast<void>(store_->apply(work_.next(*store_->cluster()), now).has_value());
    }
    ASSERT_TRUE(store_->apply(Woke{}, store_->cluster()->time()));
    ASSERT_TRUE(store_->commit_ledger());
  }

  static bool snapshot(StateStore& store) {
    return store.snapshot(store.cluster()->time()).has_value();
  }

  static bool migrate(StateStore& store) {
    return store.log().is_of_current_format() || store.close_segment().has_value();
  }

  /// Two snapshots, and events after them.
  void work_with_snapshots() {
    for (int round = 0; round < 2; ++round) {
      work(120);
      ASSERT_TRUE(snapshot(*store_));
    }
    work(20);
    ASSERT_GT(store_->history().events(), 0U);
  }

  /// Migrates and takes a snapshot in a child that is killed at each change in turn.
  void expect_no_loss_at_any_kill() {
    const std::vector<std::string> answers = answers_of(*store_->cluster());
    store_.reset();
    const std::string ledger = text_of_file(state_.ledger());
    fs::copy(state_.path(), scratch_.file("before"), fs::copy_options::recursive);
    int kills = 0;
    for (int status = -1; status != 0; ++kills) {
      store_.reset();
      fs::remove_all(state_.path());
      fs::copy(scratch_.file("before"), state_.path(), fs::copy_options::recursive);
      const pid_t child = ::fork();
      if (child == 0) {
        KillingStorage storage(kills + 1);
        auto store = open(storage);
        ::_exit(store && migrate(**store) && snapshot(**store) ? 0 : 1);
      }
      ASSERT_EQ(::waitpid(child, &status, 0), child);
      ASSERT_TRUE(status == 0 || (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL)) << kills;

      auto store = open();
      ASSERT_TRUE(store) << kills << ": " << store.error().message;
      EXPECT_FALSE((*store)->snapshot_fault()) << kills;
      EXPECT_EQ(answers_of(*(*store)->cluster()), answers) << kills;
      EXPECT_TRUE(text_of_file(state_.ledger()).starts_with(ledger)) << kills;
      EXPECT_TRUE(migrate(**store) && snapshot(**store)) << kills;
    }
    EXPECT_GT(kills, 12);
  }

  base::testing::Scratch scratch_;
  StateFolder state_ = StateFolder::open(scratch_.file("state")).value();
  RandomWork work_{7};
  std::unique_ptr<StateStore> store_;
};

TEST_F(StateStoreTest, ReplaysOnlyTheEventsAfterTheSnapshot) {
  work_with_snapshots();
  const std::vector<std::string> answers = answers_of(*store_->cluster());
  store_ = open().value();
  EXPECT_EQ(store_->events_to_replay(), 21U);
  EXPECT_EQ(answers_of(*store_->cluster()), answers);

  // The whole log and the whole ledger still check out by themselves.
  work(60);
  const auto replayed = replay_facts(state_.facts());
  ASSERT_TRUE(replayed && !replayed->divergence);
  EXPECT_EQ(answers_of(*replayed->cluster), answers_of(*store_->cluster()));
}

TEST_F(StateStoreTest, ReplaysFromAHistoryThatIsAheadOfTheSnapshot) {
  std::size_t paged = 0;
  for (int life = 0; life < 12; ++life) {
    work(60);
    if (life % 3 == 0) {
      ASSERT_TRUE(snapshot(*store_));
    }
    for (int round = 0; round < 3; ++round) {
      work(30);
      ASSERT_TRUE(store_->compact(store_->cluster()->time()));
      store_->begin_writing(false, round == 0);
      ASSERT_TRUE(store_->finish_writing());
    }
    paged += store_->cluster()->paged_jobs().size();
    work(5);
    const std::vector<std::string> answers = answers_of(*store_->cluster());
    auto store = open();
    ASSERT_TRUE(store) << life << ": " << store.error().message;
    store_ = std::move(*store);
    EXPECT_FALSE(store_->snapshot_fault()) << life;
    EXPECT_EQ(answers_of(*store_->cluster()), answers) << life;
    store_->cluster()->check();
  }
  EXPECT_GT(paged, 20U);
}

TEST_F(StateStoreTest, ASnapshotInTheBackgroundHasTheStateOfItsBeginning) {
  work(120);
  ASSERT_TRUE(store_->compact(store_->cluster()->time()));
  store_->begin_writing(true, true);
  work(40);
  ASSERT_TRUE(store_->finish_writing());
  const std::vector<std::string> answers = answers_of(*store_->cluster());
  store_ = open().value();
  EXPECT_EQ(store_->events_to_replay(), 41U);
  EXPECT_EQ(answers_of(*store_->cluster()), answers);
}

TEST_F(StateStoreTest, DeletesOnlyClosedJobsAndReplaysThat) {
  work_with_snapshots();
  const Cluster& cluster = *store_->cluster();
  const std::uint32_t issued = cluster.job_ids().count();
  std::vector<bool> was_closed{false};
  RecordsExpired expired;
  for (core::JobId id{1}; id.value <= issued; ++id.value) {
    was_closed.push_back(cluster.is_closed(id));
    expired.jobs.push_back(id);
  }
  ASSERT_GT(std::ranges::count(was_closed, true), 3);
  ASSERT_TRUE(store_->apply(expired, cluster.time()));
  ASSERT_TRUE(store_->compact(cluster.time()));
  store_->begin_writing(false, false);
  ASSERT_TRUE(store_->finish_writing());
  for (std::uint32_t id = 1; id <= issued; ++id) {
    EXPECT_EQ(cluster.find(core::JobId{id}) == nullptr, was_closed[id]) << id;
    EXPECT_TRUE(!was_closed[id] || !store_->history().read(core::JobId{id}).value()) << id;
  }
  EXPECT_EQ(cluster.job_ids().count(), issued);
  const std::vector<std::string> answers = answers_of(cluster);
  store_ = open().value();
  EXPECT_EQ(answers_of(*store_->cluster()), answers);
  EXPECT_EQ(answers_of(*replay_facts(state_.facts())->cluster), answers);
}

TEST_F(StateStoreTest, RebuildsAnyDerivedFileThatIsLostOrDamaged) {
  work_with_snapshots();
  const std::vector<std::string> answers = answers_of(*store_->cluster());
  const std::string ledger = text_of_file(state_.ledger());
  for (const std::string& file : {state_.snapshot(), state_.history(), state_.ledger()}) {
    for (const bool is_lost : {false, true}) {
      store_.reset();
      if (is_lost) {
        fs::remove(file);
      } else {
        fs::resize_file(file, fs::file_size(file) / 2);
      }
      auto store = open();
      ASSERT_TRUE(store) << file << ": " << store.error().message;
      store_ = std::move(*store);
      const auto& fault = store_->snapshot_fault();
      EXPECT_EQ(fault ? fault->where.file : state_.snapshot(), file);
      EXPECT_EQ(answers_of(*store_->cluster()), answers) << file;
      EXPECT_EQ(text_of_file(state_.ledger()), ledger) << file;
      ASSERT_TRUE(snapshot(*store_));
    }
  }
}

TEST_F(StateStoreTest, RefusesAnEventLogThatEndsBeforeTheSnapshot) {
  work_with_snapshots();
  store_.reset();
  fs::resize_file(state_.facts(), fs::file_size(state_.facts()) / 2);
  const auto store = open();
  ASSERT_FALSE(store);
  EXPECT_EQ(store.error().where.file, state_.facts());
  EXPECT_NE(store.error().message.find("ends before the snapshot"), std::string::npos);
}

TEST_F(StateStoreTest, RefusesASnapshotOfALaterRelease) {
  work(5);
  std::ofstream(state_.snapshot()) << R"({"schema":"nexa.snapshot/9","version":"9.1.0"})" << '\n';
  const auto store = open();
  ASSERT_FALSE(store);
  EXPECT_EQ(store.error().message,
            "the format nexa.snapshot/9 of nexad 9.1.0 is newer than this release can read");
}

TEST_F(StateStoreTest, RefusesALineBeyondTheLimitWithoutCuttingIt) {
  work(5);
  store_.reset();
  const std::uintmax_t size = fs::file_size(state_.facts()) + longest_event_line + 1;
  fs::resize_file(state_.facts(), size);
  const auto store = open();
  ASSERT_FALSE(store);
  EXPECT_EQ(store.error().message, "the line is longer than 64 MiB");
  EXPECT_EQ(store.error().where.line, 9);
  EXPECT_EQ(fs::file_size(state_.facts()), size);
}

TEST_F(StateStoreTest, LosesNothingIfKilledAtAnyPointOfASnapshot) {
  work(70);
  ASSERT_TRUE(snapshot(*store_));
  work(50);
  expect_no_loss_at_any_kill();
}

TEST_F(StateStoreTest, LosesNothingIfKilledAtAnyPointOfAMigration) {
  work(70);
  const std::uint64_t events = store_->log().facts();
  std::string log = "{\"schema\":\"nexa.facts/1\"}\n";
  ASSERT_TRUE(read_facts(state_.facts(), [&](RecordedFact&& fact, int /*line*/) {
    log += to_line(fact);
    return core::Result<void>();
  }));
  std::ofstream(state_.facts()) << log;
  expect_no_loss_at_any_kill();
  EXPECT_EQ(text_of_file(closed_segment_path(state_.facts(), events)), log);
  EXPECT_EQ(verify_log(state_.facts(), events)->without_checksum, 0U);
}

TEST_F(StateStoreTest, ReadsFromTheFileTheStatementsThatWholeBooksGive) {
  work(400);
  const ledger::Ledger& books = store_->cluster()->ledger();
  const core::Time since = core::at_seconds(100);
  for (std::uint32_t number = 1; number <= 30; ++number) {
    const ledger::AccountId account{number};
    const ledger::Statement whole = ledger::statement(books, account, since, core::never);
    const auto read = journal::read_statement(state_.ledger(), store_->ledger().committed_end(),
                                              std::string(books.names()[account]), since);
    ASSERT_TRUE(read);
    EXPECT_EQ(read->statement.opening, whole.opening);
    EXPECT_EQ(read->statement.closing, books.account(account));
    ASSERT_EQ(read->statement.lines.size(), whole.lines.size());
    const auto fields = [](const ledger::StatementLine& line) {
      return std::tie(line.time, line.event, line.transfer, line.pending, line.reason,
                      line.is_debit, line.moved, line.reserved, line.released, line.after);
    };
    for (std::size_t i = 0; i < whole.lines.size(); ++i) {
      EXPECT_TRUE(fields(read->statement.lines[i]) == fields(whole.lines[i])) << number << ' ' << i;
      EXPECT_EQ(read->others[read->statement.lines[i].other.value],
                books.names()[whole.lines[i].other]);
    }
  }
}

}  // namespace
}  // namespace nexa::daemon::state_store_test
