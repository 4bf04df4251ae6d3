#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "cli/common/answer.hpp"
#include "formats/job/task_table.hpp"

namespace nexa::cli {

/// Where `nexa run` writes the results of a job file, and the table of their tasks.
class RunDirectories {
 public:
  /// `output` may be empty. Without an array, `array` is zero and `table` is empty.
  RunDirectories(std::string name, std::string output, std::uint32_t array,
                 formats::job::TaskTable table, const Answered& waited);

  [[nodiscard]] std::string of_job(std::uint32_t job) const;
  /// Such as `results/JOB`.
  [[nodiscard]] std::string pattern() const;
  [[nodiscard]] std::string table_path() const { return prefix() + table_name_; }

  /// The table precedes the results, unless it shares the directory of the only one.
  [[nodiscard]] core::Result<void> write_table_before() const;
  [[nodiscard]] core::Result<void> write_table_after() const;

 private:
  [[nodiscard]] std::string prefix() const { return output_.empty() ? "" : output_ + '/'; }
  [[nodiscard]] bool is_flat() const {
    return !output_.empty() && !table_.is_named && directories_.size() == 1;
  }
  [[nodiscard]] std::string own_name(std::uint32_t job) const;

  std::string name_;
  std::string output_;
  formats::job::TaskTable table_;
  std::string table_name_;
  std::map<std::uint32_t, std::string> directories_;
};

}  // namespace nexa::cli
