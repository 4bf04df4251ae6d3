#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include <utility>
#include <vector>
#include "isolation/observe/blob_directory.hpp"
#include "isolation/observe/trace.hpp"

namespace nexa::isolation::observe {

/// Calls `visit` with the path and `d_type` of each entry that is not nexapod's own. False if the
/// directory cannot be read, or has more than `most`.
bool visit_names(const std::string& directory, std::size_t most,
                 const std::function<void(const std::string&, int)>& visit);

/// Adds the entries of a directory to `states`. False if it cannot be read, or has more than
/// `most`; then nothing is added.
bool list_directory(const std::string& directory, std::size_t most, PathStates& states);

/// Lists directories below `roots`, the upper levels first, until the deadline or a limit of
/// entries. The limit is higher if the user has requested them. Returns those that were listed
/// completely.
std::set<std::string> list_trees(std::vector<std::string> roots, Deadline deadline,
                                 PathStates& states, bool is_requested = false);

/// With the user's privileges: lists the working directory and the paths of `--nexa-writable`.
void list_start(JobTrace& trace, Deadline deadline);

/// The content that files had when a job started, on the node's own disk.
class KeptFiles {
 public:
  /// `directory` is this job's. In `pool`, the tasks of an array share one copy of each version of
  /// a file; empty: there is none. Both belong to root.
  KeptFiles(std::string directory, std::string pool)
      : directory_(std::move(directory)), pool_(std::move(pool)) {}

  /// Copies the files of `trace.before`, the smallest first, as far as time and space allow.
  void keep(const JobTrace& trace, Deadline deadline);
  /// The copy of a file; empty if there is none.
  [[nodiscard]] std::string find(const std::string& path) const;

 private:
  bool keep_file(const JobTrace& trace, const std::string& path, const native::FileEntry& entry,
                 Deadline deadline);

  std::string directory_;
  std::string pool_;
  std::map<std::string, std::string> copies_;
};

}  // namespace nexa::isolation::observe
