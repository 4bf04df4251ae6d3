#pragma once

#include <bitset>
#include <cstdint>
#include <functional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "verify/judge/run.hpp"

namespace nexa::verify::judge {

/// The form of a field. It aligns lines, and excuses nothing by itself.
enum class Form : std::uint8_t {
  word,
  number,
  time,        ///< `9:05` or `09:05:33.25`
  date_name,   ///< of a month or weekday, or `AM` or `PM`
  unit,        ///< of time or size, after a number
  host,        ///< of any run, or a list of such
  temporary,   ///< the name of a temporary file
  mark,        ///< punctuation, or a part of a drawn bar
  identifier,  ///< hexadecimal, such as an address, a digest or a UUID
};

struct Field {
  std::string_view text;
  Form form = Form::word;

  /// Equal for two fields that may be versions of each other.
  [[nodiscard]] std::uint64_t shape() const;
  /// Of a number.
  [[nodiscard]] double value() const;
  [[nodiscard]] int significant_digits() const;
  [[nodiscard]] double last_place() const;
};
using Fields = std::vector<Field>;

/// Splits lines into fields. Only white space lies between those.
class FieldSplitter {
 public:
  explicit FieldSplitter(std::span<const Run> runs);

  void split(std::string_view line, Fields& fields) const;
  [[nodiscard]] Fields split(std::string_view line) const;

 private:
  [[nodiscard]] std::size_t host_length(std::string_view rest) const;
  [[nodiscard]] Field field_at(std::string_view line, std::size_t at, bool follows_number) const;

  std::set<std::string, std::less<>> hosts_;
  std::set<std::size_t, std::greater<>> lengths_;
  std::bitset<256> initials_;
};

/// A text as lines, each with its line feed or carriage return.
struct SplitText {
  SplitText(std::string_view text, const FieldSplitter& splitter);

  std::vector<std::string_view> lines;
  std::vector<std::uint64_t> shapes;  ///< of the fields but for marks
  std::vector<bool> has_words;
};

/// Whether a field of `Form::host` names only hosts of this run.
bool is_own_host(std::string_view field, const Run& run);

}  // namespace nexa::verify::judge
