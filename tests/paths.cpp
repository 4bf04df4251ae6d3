#include "tests/paths.hpp"

namespace nexa::test_paths {

std::string source_dir() {
  return NEXA_SOURCE_DIR;
}

std::string traces_dir() {
  return NEXA_TRACES_DIR;
}

}  // namespace nexa::test_paths
