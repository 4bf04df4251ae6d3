#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/yaml/codec.hpp"
#include "core/bytes/digest.hpp"
#include "core/model/job_description.hpp"
#include "core/time.hpp"

/// Codecs of the values that only jobs have.
namespace nexa::formats::job {

using TextMap = std::vector<std::pair<std::string, std::string>>;

/// When a job is given up: at a time, or so long after its submission.
struct Deadline {
  std::optional<core::Time> at;
  std::optional<core::Duration> after;
};

/// Text that may be empty.
base::Codec<std::string> any_text(std::string expected);

/// One of several words, kept as the word.
base::Codec<std::string> word(const std::vector<std::string>& words);

/// A list of arguments, with a hint for who writes a line of a shell.
base::Codec<std::vector<std::string>> arguments();

/// A mapping of names to text, sorted by name.
base::Codec<TextMap> text_map(const std::string& expected, std::size_t most);

/// 64 hexadecimal digits.
base::Codec<core::Digest> sha256();

/// Credits; in quotes too, since exact money is text in JSON.
base::Codec<core::Credits> money();

/// `0-9` or `0-90:10`.
base::Codec<core::JobArray> array_range();
std::string to_text(const core::JobArray& array);

/// `2027-03-01T12:00:00Z`, with an offset such as `+01:00` too, or a duration.
base::Codec<Deadline> deadline();

/// The number of another job.
base::Codec<core::JobDependency> dependency();

base::Codec<core::Isolation> isolation_codec();

}  // namespace nexa::formats::job
