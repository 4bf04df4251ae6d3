#include "journal/ledger_chain_check.hpp"

#include "journal/ledger_walk.hpp"

namespace nexa::journal {
namespace {

core::Error damaged_ledger(const std::string& path, const std::string& detail) {
  return core::make_error(core::ErrorCode::corrupt, "the ledger is damaged: " + detail, {},
                          {.file = path, .line = 0, .column = 0});
}

}  // namespace

core::Result<ledger::Chain> walk_to_end(LedgerLines& lines, const LedgerEnd& end,
                                        const std::function<void(const LedgerLine&)>& take) {
  LedgerWalk walk(nullptr);
  walk.start_after(lines.opening().chain);
  std::string line;
  while (walk.chain().size() < end.entries) {
    const auto entry = [&] { return "entry " + std::to_string(walk.chain().size()); };
    const auto more = lines.next(line);
    if (!more) return more.error();
    if (!*more || !lines.line_was_ended())
      return damaged_ledger(lines.path(), "it ends before " + entry());
    if (const auto wrong = walk.add(line))
      return damaged_ledger(lines.path(), entry() + ": " + wrong->error.message);
    take(walk.line());
  }
  if (walk.chain().head() == end.head) return walk.chain();
  return damaged_ledger(lines.path(), "its last entry was changed");
}

core::Result<void> verify_ledger_file(const std::string& path, const LedgerPosition& position) {
  auto lines = LedgerLines::open(path);
  if (!lines) return lines.error();
  if (auto done = lines->read_body({}, {}); !done) return done;
  const auto chain = walk_to_end(*lines, {position.chain.size(), position.chain.head()},
                                 [](const LedgerLine& /*line*/) {});
  if (!chain) return chain.error();
  if (chain->tree_head() == position.chain.tree_head()) return {};
  return damaged_ledger(path, "the hashes of its opening were changed");
}

}  // namespace nexa::journal
