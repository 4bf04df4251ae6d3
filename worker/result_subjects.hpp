#pragma once

#include <vector>

#include "io/attest/statement.hpp"
#include "io/tree/output_tree.hpp"

namespace nexa::worker {

/// What a statement about a result names: its files, by name. A result without files, or with more
/// than a reader of statements takes, is named as a whole: one subject `outputs.tree` with the
/// digest of its tree, since a statement about nothing would be none (in-toto, statement.md:
/// `subject` has at least one element).
std::vector<io::OutputFile> subjects_of(const io::OutputTree& tree);

}  // namespace nexa::worker
