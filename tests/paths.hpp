#pragma once

#include <string>

// The paths are compiled into paths.cpp alone, so that ccache shares all other objects between
// clones.

namespace nexa::test_paths {

/// The root of the source tree, without a trailing slash.
std::string source_dir();

/// The directory of traces that are too large for the repository. It may not exist.
std::string traces_dir();

}  // namespace nexa::test_paths
