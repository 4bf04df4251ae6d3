#pragma once

#include <vector>

#include "base/tree/output_tree.hpp"
#include "verify/attest/statement.hpp"

namespace nexa::worker {

/// What a statement about a result names: its files, by name. A result without files, or with more
/// than a reader of statements takes, is named as a whole: one subject `outputs.tree` with the
/// digest of its tree, since a statement about nothing would be none (in-toto, statement.md:
/// `subject` has at least one element).
std::vector<verify::OutputFile> subjects_of(const base::OutputTree& tree);

}  // namespace nexa::worker
