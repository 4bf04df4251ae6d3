#include "worker/result_subjects.hpp"

#include <algorithm>

#include "verify/attest/statement_names.hpp"

namespace nexa::worker {

std::vector<verify::OutputFile> subjects_of(const base::OutputTree& tree) {
  std::vector<verify::OutputFile> subjects;
  std::size_t bytes = 0;
  std::size_t escapes = 0;
  bool can_be_named = true;
  constexpr std::size_t subject_bytes = 100;  // of JSON around a name, with the digest
  for (const base::TreeEntry& entry : tree.entries) {
    if (entry.kind != base::TreeEntryKind::file) continue;
    subjects.push_back({.name = entry.name, .sha256 = entry.sha256});
    bytes += entry.name.size() + subject_bytes;
    escapes += static_cast<std::size_t>(std::count_if(
        entry.name.begin(), entry.name.end(), [](char c) { return c == '"' || c == '\\'; }));
    can_be_named = can_be_named && verify::is_relative_path(entry.name);
  }
  // With these an envelope stays below `most_envelope_bytes` and within the reader's `JsonLimits`.
  constexpr std::size_t most_files = 10'000;
  constexpr std::size_t most_bytes = std::size_t{2} << 20;
  const bool fits =
      subjects.size() <= most_files && bytes <= most_bytes && escapes <= most_bytes / 4;
  if (subjects.empty() || !fits || !can_be_named) {
    return {{.name = "outputs.tree", .sha256 = tree.digest}};
  }
  return subjects;
}

}  // namespace nexa::worker
