#pragma once

#include <string>

#include "core/result.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/stage.hpp"

// A pool holds one copy of each version of a file for the snapshots of all tasks of an array. Each
// task still sees the directory as it was when that task started.

namespace nexa::isolation::native {

/// Makes `Stage::pool` a link to the pool of that name, or with an empty name a pool of the stage
/// alone. Errors: `io`.
core::Result<void> join_pool(const Stage& stage, const std::string& name);

/// Whether another stage uses the same pool.
bool shares_pool(const Stage& stage);

/// Deletes a shared pool if this stage was its last user.
void leave_pool(const Stage& stage);

/// Programs such as gzip refuse files with several links, so mounted copies are never linked.
enum class PoolUse : char { linked = 'l', mounted = 'm' };

/// Where the pool has this version of a file, if it has it.
std::string pooled_path(const Stage& stage, const FileEntry& entry, PoolUse use);

/// Copies the file `from` there, unless another task has. Errors: `io`, `not_found`.
core::Result<void> add_to_pool(const Stage& stage, const std::string& from, const FileEntry& entry,
                               PoolUse use);

}  // namespace nexa::isolation::native
