// A ledger whose first entries are archived gives the proofs and statements of the whole one.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <memory>
#include <string>

#include "base/os/read_file.hpp"
#include "daemon/store/list_tables.hpp"
#include "daemon/store/state_store.hpp"
#include "journal/ledger_audit.hpp"
#include "journal/ledger_proof.hpp"
#include "journal/ledger_trim.hpp"
#include "tests/base/scratch.hpp"
#include "tests/daemon/state/random_work.hpp"

namespace nexa::daemon::ledger_archive_test {
namespace {

class LedgerArchive : public ::testing::Test {
 protected:
  void SetUp() override {
    open(true);
    ASSERT_TRUE(store_->found({.setup = RandomSetup{}.text(),
                               .secret = base::sha256("secret"),
                               .rules = validator::RuleSet::strikes},
                              core::at_seconds(1)));
  }

  void open(bool use_snapshot) {
    store_.reset();
    auto store = StateStore::open(base::posix_storage(), state_, {.use_snapshot = use_snapshot});
    ASSERT_TRUE(store) << store.error().message;
    store_ = std::move(*store);
    ASSERT_FALSE(store_->snapshot_fault());
  }

  void work(int events) {
    for (int event = 0; event < events; ++event) {
      const core::Time now = work_.next_time(*store_->cluster());
      static_cast<void>(store_->apply(work_.next(*store_->cluster()), now).has_value());
    }
    ASSERT_TRUE(store_->commit_ledger());
  }

  core::Result<std::uint64_t> extend() {
    return journal::extend_archive(state_.ledger(), archive_, store_->ledger().size());
  }

  /// Keeps the entries of the last `kept` events, and adds some while the copy is written.
  void archive(int kept) {
    const core::Time before = store_->cluster()->time() + core::Duration{1};
    work(kept);
    ASSERT_TRUE(store_->snapshot(store_->cluster()->time()));
    ASSERT_TRUE(extend());
    const std::uint64_t end = store_->ledger().size();
    const std::string copy = scratch_.file("copy");
    ASSERT_GT(journal::write_trimmed_ledger(state_.ledger(), copy, {end, before, end}).value(), 0U);
    work(5);
    ASSERT_TRUE(store_->ledger().continue_in(copy, end));
  }

  void expect_same_statement(const journal::FileStatement& part, const std::string& account) {
    const ledger::Statement whole =
        journal::read_statement(archive_, store_->ledger().committed_end(), account, {})->statement;
    ASSERT_TRUE(part.archived_until);
    EXPECT_EQ(part.statement.closing, whole.closing) << account;
    const std::size_t archived = whole.lines.size() - part.statement.lines.size();
    EXPECT_EQ(part.statement.opening,
              archived == 0 ? ledger::Account{} : whole.lines.at(archived - 1).after);
    for (std::size_t i = 0; i < part.statement.lines.size(); ++i)
      EXPECT_EQ(part.statement.lines[i].after, whole.lines.at(archived + i).after) << account;
  }

  base::testing::Scratch scratch_;
  StateFolder state_ = StateFolder::open(scratch_.file("state")).value();
  std::string archive_ = scratch_.file("archive.jsonl");
  RandomWork work_{7};
  std::unique_ptr<StateStore> store_;
};

TEST_F(LedgerArchive, StartsAndRebuildsWithoutTheArchivedEntries) {
  for (const int kept : {0, 30, 0}) {
    work(80);
    archive(kept);
    open(true);
    work(10);
    open(false);
  }
  ASSERT_TRUE(extend());
  const auto audit = journal::audit_ledger(archive_, {}, {.replay = true});
  ASSERT_TRUE(audit && audit->findings.empty());
  EXPECT_EQ(audit->tree, store_->ledger().tree_head());
  EXPECT_LT(std::filesystem::file_size(state_.ledger()), std::filesystem::file_size(archive_) / 4);
  EXPECT_EQ(journal::audit_ledger(state_.ledger(), {}, {}).error().code,
            core::ErrorCode::invalid_argument);
}

TEST_F(LedgerArchive, ProvesEachLaterEntryAsTheWholeLedgerDoes) {
  work(30);
  archive(12);
  ASSERT_TRUE(extend());
  const base::NoteSigner key("test.example/random", base::NoteAlgorithm::ed25519,
                             base::SigningKey::generate());
  const auto head = store_->ledger().sign_checkpoint(key, core::at_seconds(1)).value();
  const std::uint64_t first = store_->ledger().opening().chain.size();
  for (std::uint64_t entry = first; entry < head.checkpoint.tree.size; ++entry) {
    EXPECT_EQ(to_text(journal::prove_entry(state_.ledger(), entry, head)->receipt),
              to_text(journal::prove_entry(archive_, entry, head)->receipt));
    EXPECT_EQ(to_text(journal::prove_continuation(state_.ledger(), entry, head).value()),
              to_text(journal::prove_continuation(archive_, entry, head).value()));
  }
  EXPECT_EQ(journal::prove_entry(state_.ledger(), first - 1, head).error().code,
            core::ErrorCode::not_found);
}

TEST_F(LedgerArchive, StatementsOpenWithTheArchivedBalance) {
  ListTables current({scratch_.file("current.db"), "origin", state_.ledger()});
  ASSERT_TRUE(current.open({}));
  for (int round = 0; round < 2; ++round) {
    work(150);
    ASSERT_TRUE(current.add({}, 0, store_->ledger().committed_end()));
    archive(0);
  }
  work(100);
  ASSERT_TRUE(extend());
  const journal::LedgerEnd entries = store_->ledger().committed_end();
  ListTables fresh({scratch_.file("fresh.db"), "origin", state_.ledger()});
  ASSERT_TRUE(fresh.open({}) && fresh.add({}, 0, entries) && current.add({}, 0, entries));
  for (const char* const account : {"user:user0", "user:user1", "node:0", "node:2", "op:mint"}) {
    expect_same_statement(journal::read_statement(state_.ledger(), entries, account, {}).value(),
                          account);
    expect_same_statement(current.statement(account, {}).value(), account);
    expect_same_statement(fresh.statement(account, {}).value(), account);
  }
}

TEST_F(LedgerArchive, RefusesAnArchiveWithOtherOrFewerEntries) {
  work(40);
  archive(20);
  const std::string whole = base::read_file(archive_, 1 << 24).value();
  const std::uint64_t boundary = store_->ledger().opening().bytes;
  for (const std::uint64_t place : {boundary - 5, boundary + 5}) {
    std::string changed = whole;
    changed[place] ^= 1;
    std::ofstream(archive_) << changed;
    EXPECT_EQ(extend().error().code, core::ErrorCode::conflict) << place;
  }
  std::filesystem::remove(archive_);
  EXPECT_EQ(extend().error().code, core::ErrorCode::conflict);
  // An interrupted append is continued.
  std::ofstream(archive_) << whole.substr(0, boundary + 7);
  EXPECT_EQ(extend().value(), store_->ledger().size() - boundary - 7);
}

}  // namespace
}  // namespace nexa::daemon::ledger_archive_test
