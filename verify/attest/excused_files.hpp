#pragma once

#include <algorithm>
#include <iterator>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "verify/attest/statement.hpp"

namespace nexa::verify {

/// A verdict lists this for each file that differs between the valid replicas of a native job.
inline UnverifiedPart excused_file(std::string name) {
  return {std::move(name), "what differs in every replica"};
}

/// The files that only one side has, or whose digests differ.
inline std::set<std::string> differing_files(std::vector<OutputFile> a, std::vector<OutputFile> b) {
  std::ranges::sort(a);
  std::ranges::sort(b);
  std::vector<OutputFile> files;
  std::ranges::set_symmetric_difference(a, b, std::back_inserter(files));
  std::set<std::string> names;
  for (OutputFile& file : files) names.insert(std::move(file.name));
  return names;
}

}  // namespace nexa::verify
