#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "isolation/native/refusal.hpp"
#include "isolation/native/stage.hpp"
#include "isolation/native/view.hpp"

// A replica that writes outside its view captures the directory: it adds it to the view, as
// `--nexa-writable` would have, and starts its script again. All of this runs as the user.

namespace nexa::isolation::native {

/// The directory that a refused write needs.
std::string directory_to_capture(const Refusal& refusal);

/// Takes the snapshot of that directory, unless another replica has, and returns the wider view.
/// The first `declared` directories of `view` are the job's own. Errors: `refused` with the reason;
/// those of `take_snapshot`.
core::Result<View> capture_directory(View view, std::size_t declared, const Refusal& refusal);

/// The stages of a view; the working directory's comes first.
std::vector<Stage> stages_of(const View& view);

/// `declared`, and the captured stages in which a replica may have changes.
std::vector<Stage> with_captured(std::vector<Stage> declared, std::uint32_t replica);

/// Deletes the replica's copies of captured directories that it has left unchanged. The job can
/// then be delivered even if they are local to this node.
void release_unchanged(const View& view, std::size_t declared);

/// Whether the user may cover a directory with a copy.
bool can_stage_in(const std::string& directory);

}  // namespace nexa::isolation::native
