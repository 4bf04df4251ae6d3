#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "coordinator/run_records.hpp"
#include "core/result.hpp"
#include "formats/results/row_table.hpp"

namespace nexa::formats::hdf5 {

/// The groups /ledger and /accounts.
class LedgerTable {
 public:
  /// `jobs`: how many there are, by which the table's length is guessed.
  core::Result<void> create(const Handle& file, std::size_t jobs);
  /// Accounts are numbered from 1 in the order of the calls.
  void append_account(std::string_view name);
  core::Result<void> append(const coordinator::TransferRecord& transfer) {
    return transfers_.append(transfer);
  }
  /// At the end: writes all that is left, and the accounts.
  core::Result<void> finish(const Handle& file);

 private:
  RowTable<coordinator::TransferRecord> transfers_;
  std::vector<std::string> accounts_;  ///< names
};

}  // namespace nexa::formats::hdf5
