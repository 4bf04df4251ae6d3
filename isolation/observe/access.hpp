#pragma once

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include <utility>
#include "isolation/native/file_list.hpp"

namespace nexa::isolation::observe {

/// One way in which a job has used a file.
struct Access {
  enum class Kind : char {
    read = 'r',
    written = 'w',
    executed = 'x',    ///< `bytes` is for how long, in microseconds
    unobserved = 'u',  ///< a mount point below which accesses may be missing
    // Only the steps of release 0.3 send these.
    emptied = 'e',   ///< the directory of a file that it has written and deleted
    overflow = '+',  ///< further files were written, and not recorded
    // The parts of a `Survey`.
    clock = 'c',
    listed = 'l',
    entry = 'n',
  };
  Kind kind = Kind::read;
  std::string path;
  // Watchers send no sizes and times. `JobTrace::inputs` has those from the job's start or end.
  std::uint64_t bytes = 0;
  std::uint64_t identity = 0;  ///< see `identity_of`
  std::int64_t modified_ns = 0;
  std::int64_t born_ns = 0;  ///< zero: the file system does not say
  friend bool operator==(const Access&, const Access&) = default;
};

/// Ends with NUL.
std::string to_record(const Access& access);
/// Of a record without its NUL.
std::optional<Access> parse_access(std::string_view record);
void for_each_access(std::istream& records, const std::function<void(const Access&)>& visit);
void for_each_access(const std::string& file, const std::function<void(const Access&)>& visit);

/// Zero if the file is missing, or its file system does not say.
std::int64_t birth_of(const std::string& path);

/// `/` for a name at the top.
std::string parent_of(const std::string& path);
std::string child_of(const std::string& directory, const std::string& name);

/// Which paths are no part of a job's inputs or results.
class IgnoredPaths {
 public:
  IgnoredPaths(std::string directory, std::string temporary, std::string spool = {})
      : directory_(std::move(directory)),
        temporary_(std::move(temporary)),
        spool_(std::move(spool)) {}

  /// Temporary files, which a replica has its own of, slurmd's and the kernel's.
  bool is_temporary(const std::string& path);
  /// Also the node's configuration and state, which differ between nodes.
  bool is_no_input(const std::string& path);
  /// Whether that holds for all files of a mount.
  bool covers_mount(const std::string& point);

 private:
  [[nodiscard]] bool is_slurms(const std::string& path) const;

  std::string directory_;  ///< the job's working directory
  std::string temporary_;  ///< its TMPDIR
  std::string spool_;      ///< slurmd's
  std::map<std::string, bool> is_of_root_;
};

}  // namespace nexa::isolation::observe
