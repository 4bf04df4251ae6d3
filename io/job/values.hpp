#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/digest.hpp"
#include "core/job_description.hpp"
#include "core/time.hpp"
#include "io/yaml/codec.hpp"

/// Codecs of the values that only jobs have.
namespace nexa::io::job {

using TextMap = std::vector<std::pair<std::string, std::string>>;

/// When a job is given up: at a time, or so long after its submission.
struct Deadline {
  std::optional<core::Time> at;
  std::optional<core::Duration> after;
};

/// Text that may be empty.
Codec<std::string> any_text(std::string expected);

/// One of several words, kept as the word.
Codec<std::string> word(const std::vector<std::string>& words);

/// A list of arguments, with a hint for who writes a line of a shell.
Codec<std::vector<std::string>> arguments();

/// A mapping of names to text, sorted by name.
Codec<TextMap> text_map(const std::string& expected, std::size_t most);

/// 64 hexadecimal digits.
Codec<core::Digest> sha256();

/// Credits; in quotes too, since exact money is text in JSON.
Codec<core::Credits> money();

/// `0-9` or `0-90:10`.
Codec<core::JobArray> array_range();
std::string to_text(const core::JobArray& array);

/// `2027-03-01T12:00:00Z`, with an offset such as `+01:00` too, or a duration.
Codec<Deadline> deadline();

/// The number of another job.
Codec<core::JobDependency> dependency();

Codec<core::Isolation> isolation_codec();

}  // namespace nexa::io::job
