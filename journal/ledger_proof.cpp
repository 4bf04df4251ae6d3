#include "journal/ledger_proof.hpp"

#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/os/line_reader.hpp"
#include "base/text/source.hpp"
#include "journal/ledger_line.hpp"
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

Result<Proof> prove(const std::string& journal, const ledger::TreeHead& tree,
                    std::vector<ledger::LeafRange> ranges, std::uint64_t line_of_interest) {
  auto source = base::open_bytes(journal);
  if (!source) return std::move(source).error();
  base::LineReader lines(std::move(*source), longest_ledger_line);
  ledger::TreeFrontier frontier(base::sha256_of_parts);
  ledger::SubtreeRoots roots(base::sha256_of_parts, std::move(ranges));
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
          "run 'nexa ledger verify' for details");
    }
    if (frontier.size() == line_of_interest) proof.line = line;
    const core::Digest leaf = ledger::leaf_hash(base::sha256_of_parts, line);
    frontier.add(leaf);
    roots.add(leaf);
  }
  if (frontier.root() != tree.root) {
    return core::make_error(ErrorCode::conflict,
                            "the first " + std::to_string(tree.size) + " entries of " +
                                base::in_quotes(journal) + " do not match the checkpoint",
                            "run 'nexa ledger verify' for details");
  }
  proof.roots = roots.roots();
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
  auto proof = prove(journal, tree, ledger::consistency_ranges(old_size, tree.size), UINT64_MAX);
  if (!proof) return std::move(proof).error();
  return WitnessRequest{old_size, std::move(proof->roots), std::move(checkpoint)};
}

}  // namespace nexa::journal
