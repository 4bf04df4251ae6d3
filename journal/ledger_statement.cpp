#include "journal/ledger_statement.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "journal/ledger_chain_check.hpp"
#include "journal/ledger_opening.hpp"

namespace nexa::journal {
namespace {

using ledger::StatementEvent;
using ledger::TransferKind;

class StatementReader {
 public:
  StatementReader(std::string account, core::Time since) : account_(std::move(account)) {
    read_.statement.from = since;
    read_.statement.until = core::never;
  }

  /// Takes the account's sums from the opening, and with `takes_pendings` its open transfers.
  core::Result<void> open(LedgerLines& lines, bool takes_pendings) {
    archived_ = lines.opening().chain.size();
    if (archived_ > 0) read_.archived_until = lines.opening().time;
    return lines.read_body(
        [this](std::string_view name, const ledger::Account& sums) {
          if (name == account_) read_.statement.opening = read_.statement.closing = sums;
        },
        [&](const std::string& line) { return takes_pendings ? add(line) : core::Result<void>(); });
  }

  core::Result<void> add(const std::string& text) {
    auto read = parse_ledger_line(text, parsed_);
    if (read) add(parsed_);
    return read;
  }

  void add(const LedgerLine& line) {
    is_archived_ = line.seq < archived_;
    const core::Time time = line.entry.time;
    if (const auto* const expired = std::get_if<ledger::PendingExpired>(&line.entry.body)) {
      const auto open = open_.find(expired->pending);
      if (open != open_.end()) resolve(open->second.transfer, StatementEvent::expired, time, {});
      return;
    }
    const auto* const transfer = std::get_if<ledger::Transfer>(&line.entry.body);
    if (transfer == nullptr) return;
    switch (transfer->kind) {
      case TransferKind::transfer:
      case TransferKind::pending:
        return begin(*transfer, line);
      case TransferKind::post:
        return resolve(*transfer, StatementEvent::posted, time, transfer->pending);
      case TransferKind::void_:
        return resolve(*transfer, StatementEvent::voided, time, transfer->pending);
      case TransferKind::post_group:
        return resolve_group(*transfer, StatementEvent::posted, time);
      case TransferKind::void_group:
        return resolve_group(*transfer, StatementEvent::voided, time);
    }
  }

  FileStatement take() { return std::move(read_); }

 private:
  struct Open {
    ledger::Transfer transfer;
    ledger::StatementLine line;
    std::uint64_t seq = 0;
  };

  void begin(const ledger::Transfer& transfer, const LedgerLine& from) {
    if (from.debit != account_ && from.credit != account_) return;
    ledger::StatementLine line;
    line.time = from.entry.time;
    line.transfer = transfer.id;
    line.reason = transfer.reason;
    line.is_debit = from.debit == account_;
    line.other = ledger::AccountId{static_cast<std::uint32_t>(read_.others.size())};
    const bool at_once = transfer.kind == TransferKind::transfer;
    line.event = at_once ? StatementEvent::transferred : StatementEvent::reserved;
    (at_once ? line.moved : line.reserved) = transfer.amount;
    read_.others.emplace_back(line.is_debit ? from.credit : from.debit);
    if (!at_once) open_[transfer.id] = {transfer, line, from.seq};
    finish(line);
  }

  /// Without `pending`, it is `by` itself that ends.
  void resolve(const ledger::Transfer& by, StatementEvent event, core::Time time,
               ledger::TransferId pending) {
    const auto open = open_.find(pending == ledger::TransferId{} ? by.id : pending);
    if (open == open_.end()) return;
    ledger::StatementLine line = open->second.line;
    line.time = time;
    line.event = event;
    line.transfer = by.id;
    line.pending = open->first;
    line.reason = by.reason;
    line.released = std::exchange(line.reserved, 0);
    if (event == StatementEvent::posted) {
      line.moved = by.kind == TransferKind::post ? by.amount : line.released;
    }
    open_.erase(open);
    finish(line);
  }

  void resolve_group(const ledger::Transfer& by, StatementEvent event, core::Time time) {
    std::vector<std::pair<std::uint64_t, ledger::TransferId>> members;
    for (const auto& [id, open] : open_) {
      if (open.transfer.group == by.group) members.emplace_back(open.seq, id);
    }
    std::sort(members.begin(), members.end());
    for (const auto& [seq, id] : members) resolve(by, event, time, id);
  }

  void finish(ledger::StatementLine line) {
    ledger::Statement& statement = read_.statement;
    ledger::Account& sums = statement.closing;
    ledger::Amount& pending = line.is_debit ? sums.debits_pending : sums.credits_pending;
    (line.is_debit ? sums.debits_posted : sums.credits_posted) += line.moved;
    pending = pending + line.reserved - line.released;
    line.after = sums;
    if (is_archived_ || line.time < statement.from) {
      statement.opening = sums;
    } else {
      statement.lines.push_back(line);
    }
  }

  std::string account_;
  std::map<ledger::TransferId, Open> open_;
  FileStatement read_;
  LedgerLine parsed_;
  std::uint64_t archived_ = 0;
  bool is_archived_ = false;  ///< the current line
};

}  // namespace

core::Result<FileStatement> read_statement(const std::string& path, const LedgerEnd& end,
                                           const std::string& account, core::Time since) {
  auto lines = LedgerLines::open(path);
  if (!lines) return lines.error();
  StatementReader reader(account, since);
  if (auto opened = reader.open(*lines, true); !opened) return opened.error();
  const auto walked = walk_to_end(*lines, end, [&](const LedgerLine& line) { reader.add(line); });
  if (!walked) return walked.error();
  return reader.take();
}

core::Result<FileStatement> statement_of_lines(const std::string& path, std::uint64_t archived,
                                               const std::vector<std::string>& lines,
                                               const std::string& account, core::Time since) {
  auto file = LedgerLines::open(path);
  if (!file) return file.error();
  if (file->opening().chain.size() != archived)
    return core::make_error(core::ErrorCode::conflict, "the ledger was archived meanwhile");
  StatementReader reader(account, since);
  if (auto opened = reader.open(*file, false); !opened) return opened.error();
  for (const std::string& line : lines) {
    if (auto read = reader.add(line); !read) return read.error();
  }
  return reader.take();
}

}  // namespace nexa::journal
