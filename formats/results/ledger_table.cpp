#include "formats/results/ledger_table.hpp"

#include <numeric>

#include "ledger/accounts/account.hpp"

namespace nexa::formats::hdf5 {
namespace {

using core::Result;
using ledger::AccountKind;
using ledger::Reason;
using ledger::TransferKind;
using Words = std::vector<std::pair<std::string, std::int8_t>>;

constexpr auto last_kind = static_cast<std::int8_t>(TransferKind::void_group);
constexpr std::int8_t expire_kind = last_kind + 1;

Result<Handle> kind_type() {
  Words words;
  for (std::int8_t i = 0; i <= last_kind; ++i) {
    words.emplace_back(ledger::name(static_cast<TransferKind>(i)), i);
  }
  words.emplace_back("expire", expire_kind);
  return enum_type(words);
}

Result<Handle> reason_type() {
  return enum_type_of(Reason::burn,
                      [](Reason reason) { return std::string(ledger::name(reason)); });
}

/// The kinds of accounts are written once, from their names.
Result<void> write_kinds(const Handle& group, const std::vector<std::string>& names) {
  std::vector<std::int8_t> kinds;
  for (const std::string& name : names) {
    const auto parts = ledger::parse_account_name(name);
    if (!parts) return parts.error();
    kinds.push_back(static_cast<std::int8_t>(parts->kind));
  }
  const Result<Handle> type = enum_type_of(
      AccountKind::arb, [](AccountKind kind) { return std::string(ledger::name(kind)); });
  if (!type) return type.error();
  const Result<Handle> column =
      create_column(group, {"kind", "", "kind of account"}, *type, rows_per_chunk(names.size()));
  if (!column) return column.error();
  return append_rows(*column, *type, 0, kinds.size(), kinds.data());
}

}  // namespace

Result<void> LedgerTable::create(const Handle& file, std::size_t jobs) {
  using Row = coordinator::TransferRecord;
  transfers_.create(file, "ledger", 4 * jobs);
  transfers_.number<std::int64_t>(
      {"time_us", "us", "time of the entry, since the first submission"},
      [](const Row& row) { return time_or_none(row.time); });
  transfers_.choice("kind", "kind of entry: a transfer, a hold, or the resolution of a hold",
                    kind_type(), [](const Row& row) {
                      return row.expired ? expire_kind : static_cast<std::int8_t>(row.kind);
                    });
  transfers_.number<std::uint32_t>(
      {"debit", "", "debited account, as in /accounts; 0: none, as for groups"},
      [](const Row& row) { return row.debit.value; });
  transfers_.number<std::uint32_t>({"credit", "", "credited account, as in /accounts; 0: none"},
                                   [](const Row& row) { return row.credit.value; });
  transfers_.number<std::uint64_t>({"amount_microcredits", "microcredits",
                                    "lower 64 bits of the amount moved, reserved or released"},
                                   &Row::amount);
  transfers_.number<std::uint64_t>(
      {"amount_high", "2^64 microcredits", "upper 64 bits of the amount"},
      [](const Row& row) { return row.amount >> 64; });
  transfers_.choice("reason", "reason for the entry", reason_type(), &Row::reason);
  transfers_.number<std::int64_t>(
      {"job_id", "", "job ID, as in /jobs; -1: none"},
      [](const Row& row) { return row.job ? row.job->value : std::int64_t{-1}; });
  return transfers_.status();
}

void LedgerTable::append_account(std::string_view name) {
  accounts_.emplace_back(name);
}

Result<void> LedgerTable::finish(const Handle& file) {
  Result<void> done = transfers_.flush();
  if (!done) return done;
  const Result<Handle> group = create_group(file, "accounts");
  if (!group) return group.error();
  std::vector<std::uint32_t> numbers(accounts_.size());
  std::iota(numbers.begin(), numbers.end(), 1U);
  done = write_column(*group, {"account", "", "account ID, as in /ledger"},
                      std::span<const std::uint32_t>(numbers));
  if (done) done = write_kinds(*group, accounts_);
  if (!done) return done;
  return write_strings(*group, {"name", "", "account name, as kind:name"}, accounts_);
}

}  // namespace nexa::formats::hdf5
