#pragma once

#include <cstddef>

#include "coordinator/run_records.hpp"
#include "core/model/platform.hpp"
#include "formats/results/row_table.hpp"

namespace nexa::formats::hdf5 {

// The groups /replicas, /verdicts and /identities. The number of `jobs` sets the size of the
// chunks. Errors are in the table's `status`.

RowTable<coordinator::ReplicaRecord> replicas_table(const Handle& file,
                                                    const core::Platform& platform,
                                                    std::size_t jobs);
RowTable<coordinator::VerdictRecord> verdicts_table(const Handle& file, std::size_t jobs);
RowTable<coordinator::IdentityRecord> identities_table(const Handle& file,
                                                       const core::Platform& platform);

}  // namespace nexa::formats::hdf5
