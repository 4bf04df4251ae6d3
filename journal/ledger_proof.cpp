#include "journal/ledger_proof.hpp"

#include <bit>
#include <utility>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "base/text/source.hpp"
#include "journal/ledger_opening.hpp"
#include "ledger/proofs/merkle.hpp"

namespace nexa::journal {
namespace {

using core::Error;
using core::ErrorCode;
using core::Result;

struct Proof {
  std::vector<core::Digest> roots;  ///< in the order of the ranges
  std::string line;                 ///< the one that was asked for
};

/// The root of a range that is one of the frontier's whole subtrees.
core::Digest subtree_of(const ledger::TreeFrontier& frontier, const ledger::LeafRange& range) {
  return frontier.subtrees().at(static_cast<std::size_t>(std::popcount(range.begin)));
}

/// `ranges` are those of a proof about `place`: an entry, or the end of an older tree. Those before
/// it are the subtrees of the frontier there, so they need no archived entries.
Result<Proof> prove(const std::string& journal, const ledger::TreeHead& tree,
                    const std::vector<ledger::LeafRange>& ranges, std::uint64_t place) {
  auto opened = LedgerLines::open(journal);
  if (!opened) return std::move(opened).error();
  LedgerLines& lines = *opened;
  ledger::TreeFrontier frontier = lines.opening().chain.tree();
  const std::uint64_t first = frontier.size();
  if (place < first) {
    return core::make_error(ErrorCode::not_found,
                            "the first " + std::to_string(first) + " entries have been archived",
                            "the administrator can run 'nexa ledger prove' on the archive");
  }
  if (auto skipped = lines.read_body({}, {}); !skipped) return skipped.error();
  std::vector<ledger::LeafRange> later;
  for (const ledger::LeafRange& range : ranges) {
    if (range.begin >= place) later.push_back({range.begin - first, range.end - first});
  }
  ledger::SubtreeRoots roots(base::sha256_of_parts, later);
  ledger::TreeFrontier before = frontier;
  Proof proof;
  std::string line;
  while (frontier.size() < tree.size) {
    const Result<bool> more = lines.next(line);
    if (!more) return more.error();
    if (!*more || !lines.line_was_ended()) {
      return core::make_error(
          ErrorCode::conflict,
          base::in_quotes(journal) + " ends after " + std::to_string(frontier.size()) +
              " entries, but the checkpoint covers " + std::to_string(tree.size),
          "it is damaged, or is an older copy; run 'nexa ledger verify' for details");
    }
    if (frontier.size() == place) proof.line = line;
    const core::Digest leaf = ledger::leaf_hash(base::sha256_of_parts, line);
    frontier.add(leaf);
    roots.add(leaf);
    if (frontier.size() == place) before = frontier;
  }
  if (frontier.root() != tree.root) {
    return core::make_error(
        ErrorCode::conflict,
        "the first " + std::to_string(tree.size) + " entries of " + base::in_quotes(journal) +
            " do not match the checkpoint",
        "it is damaged, or is another ledger; run 'nexa ledger verify' for details");
  }
  auto next = roots.roots().begin();
  for (const ledger::LeafRange& range : ranges)
    proof.roots.push_back(range.begin >= place ? *next++ : subtree_of(before, range));
  return proof;
}

}  // namespace

Result<ProvenEntry> prove_entry(const std::string& journal, std::uint64_t index,
                                SignedCheckpoint checkpoint) {
  const ledger::TreeHead& tree = checkpoint.checkpoint.tree;
  if (index >= tree.size) {
    return core::make_error(
        ErrorCode::invalid_argument,
        "entry " + std::to_string(index) + " is not covered by the checkpoint",
        "the checkpoint covers " + std::to_string(tree.size) + " entries, numbered from 0");
  }
  auto proof = prove(journal, tree, ledger::inclusion_ranges(index, tree.size), index);
  if (!proof) return std::move(proof).error();
  return ProvenEntry{std::move(proof->line),
                     {std::nullopt, index, std::move(proof->roots), std::move(checkpoint)}};
}

Result<WitnessRequest> prove_continuation(const std::string& journal, std::uint64_t old_size,
                                          SignedCheckpoint checkpoint) {
  const ledger::TreeHead& tree = checkpoint.checkpoint.tree;
  if (old_size > tree.size) {
    return core::make_error(
        ErrorCode::invalid_argument,
        "the old size " + std::to_string(old_size) + " exceeds the checkpoint size",
        "the checkpoint covers " + std::to_string(tree.size) + " entries");
  }
  auto proof = prove(journal, tree, ledger::consistency_ranges(old_size, tree.size),
                     old_size == 0 ? tree.size : old_size);
  if (!proof) return std::move(proof).error();
  return WitnessRequest{old_size, std::move(proof->roots), std::move(checkpoint)};
}

}  // namespace nexa::journal
