#pragma once

#include <map>
#include <string>
#include <string_view>

#include "core/result.hpp"

namespace nexa::formats {

/// Replaces the names of users and jobs by numbered ones, in the output of sacct and sacctmgr with
/// `--parsable2`. Equal names stay equal across the tables.
class Anonymizer {
 public:
  /// Also cuts command lines down to their scheduling options, and renames accounts that are named
  /// after a user. A row that cannot be split is left out. Errors: those of `TableReader`.
  core::Result<std::string> anonymize(const std::string& table, const std::string& name);

 private:
  using Names = std::map<std::string, std::string, std::less<>>;

  std::string cell(std::string_view column, std::string_view value);

  Names users_;
  Names jobs_;
};

}  // namespace nexa::formats
