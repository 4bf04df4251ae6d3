#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job_description.hpp"
#include "validator/redundancy.hpp"

/// The rules of a job that go beyond the kind and range of one value. They know neither YAML nor
/// JSON, so that a file of a person and a message of a client are held to the same.
namespace nexa::formats::job {

/// The most that a job may ask for or say.
struct Limits {
  static constexpr std::size_t arguments = 4096;
  static constexpr std::size_t argument_bytes = 131'071;  ///< MAX_ARG_STRLEN of Linux without NUL
  static constexpr std::size_t command_bytes = std::size_t{1} << 20;
  static constexpr std::size_t script_bytes = std::size_t{1} << 20;
  static constexpr std::size_t inputs = 1000;
  static constexpr std::size_t outputs = 1000;
  static constexpr std::size_t path_bytes = 1024;
  static constexpr std::size_t path_part_bytes = 255;  ///< NAME_MAX of Linux
  static constexpr std::size_t source_bytes = 4096;
  static constexpr std::size_t comparator_bytes = 4096;
  static constexpr std::size_t line_patterns = 100;           ///< of one output
  static constexpr std::size_t distinct_line_patterns = 200;  ///< of all outputs together
  static constexpr std::size_t line_pattern_bytes = 1024;
  static constexpr std::size_t variables = 1000;
  static constexpr std::size_t variable_name_bytes = 255;
  static constexpr std::size_t tags = 100;
  static constexpr std::size_t tag_bytes = 1024;
  static constexpr std::size_t software = 32;
  static constexpr std::size_t dependencies = 400'000;
  static constexpr std::uint64_t array_tasks = 100'000;
};

/// Something that is wrong with a description.
struct Problem {
  /// JSON Pointers into the YAML form of a job, of the values that the rule is about; the likeliest
  /// to blame first.
  std::vector<std::string> pointers;
  std::string message;
  std::string hint;
  bool of_key = false;  ///< it is the key of the value that is wrong
};

/// Everything that is wrong with a job whose values are each of their kind. Values that are empty
/// since they could not be read give no problem of their own.
std::vector<Problem> problems(const core::JobDescription& job);

/// Why `path` cannot name a file below a folder of the sandbox, or nothing: it is relative, without
/// `.` and `..` and empty parts, has no control characters, and is no longer than Linux takes.
std::optional<Problem> path_problem(std::string_view path);

/// The scheme of a source such as `https`; empty for a path.
std::string_view scheme_of(std::string_view source);

/// The last part of a path or address, without a query; empty where there is none.
std::string_view last_part(std::string_view source);

/// So many tasks of an array; zero where it has no first or no step.
std::uint64_t task_count(const core::JobArray& array);

/// What a job says of redundancy, on top of the rules of its cluster. Words must be known ones.
validator::Redundancy applied(const core::JobRedundancy& wish, validator::Redundancy rules);

}  // namespace nexa::formats::job
