#pragma once

#include <cstdint>

#include "core/bytes/digest.hpp"

namespace nexa::journal {

/// Some first entries of a ledger. Each line has the hash of the one before, so `head` lets a
/// reader verify the last one too.
struct LedgerEnd {
  std::uint64_t entries = 0;
  core::Digest head;  ///< the leaf hash of the last
};

}  // namespace nexa::journal
