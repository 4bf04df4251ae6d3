#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <string_view>

#include "core/result.hpp"
#include "isolation/native/view.hpp"

// What a replica's Slurm job keeps on one node: private temporary directories, and a check's store.

namespace nexa::isolation::native {

inline constexpr const char* local_store_disk = "/var/tmp";

std::string short_hash(const std::string& text);

/// Names the private temporary directories of one Slurm job on one node. `config` tells apart
/// clusters that share a machine.
std::string scratch_name(const std::string& config, const std::string& node, std::uint32_t job,
                         uid_t user);

/// What holds the private directories of that name in one of `temporary_directories`. A rehearsal
/// cannot use root's, and so has a name that starts with `stages_name`.
std::string scratch_parent_in(const std::string& temporary, const std::string& scratch);

struct ScratchOwner {
  std::string job;
  uid_t user = 0;
};
/// Of a `scratch_name`.
ScratchOwner owner_of_scratch(const std::string& scratch);

/// Creates a directory of the user on this node's disk, for the stages of a check. Errors:
/// `refused`, `io`.
core::Result<std::string> make_local_store(const std::string& scratch, const JobUser& user);

/// Lets `remove_scratch` delete a store that lies elsewhere, with the user's privileges.
void register_store(const std::string& scratch, const JobUser& user, const std::string& store);

/// As the user: deletes such a store, and a directory of stages that held nothing else.
void remove_store(const std::string& store);

/// Deletes the private temporary directories and the store, if there are any. It does not wait for
/// a registered store, whose file server may hang.
void remove_scratch(const std::string& scratch);

}  // namespace nexa::isolation::native
