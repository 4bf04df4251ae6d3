// A worksheet of an xlsx file: the numbers of each column, and all else as it is written.
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstring>
#include <map>
#include <vector>

#include "verify/compare/content/readers.hpp"

namespace nexa::verify::compare {
namespace sheet {

class Cells {
 public:
  explicit Cells(BlockWriter& out) : out_(out) {}

  /// Text and the tag after it, without the closing bracket.
  void add(std::string_view piece) {
    constexpr std::size_t batch_bytes = std::size_t{256} << 10;
    if (piece.starts_with("<c ")) enter_cell(piece);
    if (!column_.empty() && piece.ends_with("</v")) piece = take_number(piece);
    markup_.append(piece).append(">\n");
    if (markup_.size() >= batch_bytes) flush();
  }

  void flush() {
    out_.text("/markup", markup_);
    markup_.clear();
    for (const auto& [column, numbers] : numbers_) {
      std::memcpy(out_.buffer(), numbers.data(), numbers.size() * sizeof(double));
      out_.numbers('/' + column, NumberType::f64, numbers.size());
    }
    numbers_.clear();
  }

 private:
  /// The value of a cell of another type is an index or a truth value.
  void enter_cell(std::string_view tag) {
    const auto has = [&](std::string_view text) {
      return tag.find(text) != std::string_view::npos;
    };
    column_.clear();
    if (has(" t=") && !has(" t=\"n\"")) return;
    const std::string_view name = has(" r=\"") ? tag.substr(tag.find(" r=\"") + 4) : "";
    const std::size_t letters = name.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ");
    column_ = letters == 1 || letters == 2 ? name.substr(0, letters) : "others";
  }

  /// Gives what is left. A large whole number is left too, since it may be an ID.
  std::string_view take_number(std::string_view piece) {
    const char* const end = piece.data() + piece.size() - 3;
    double value = 0;
    const auto [stop, error] = std::from_chars(piece.data(), end, value);
    if (stop != end || error != std::errc()) return piece;
    numbers_[column_].push_back(value);
    const bool is_whole = piece.find_first_of(".eE") == std::string_view::npos;
    return is_whole && std::abs(value) >= 1e6 && std::abs(value) < 1e13 ? piece : "</v";
  }

  BlockWriter& out_;
  std::string column_;  ///< of the current cell, if that holds a number
  std::string markup_;
  std::map<std::string, std::vector<double>> numbers_;
};

}  // namespace sheet

core::Result<void> read_sheet(const ResultFile& file, BlockWriter& out) {
  sheet::Cells cells(out);
  std::string text;
  for (std::uint64_t offset = 0; offset < file.size;) {
    const std::size_t kept = text.size();
    if (kept > BlockWriter::block_bytes)
      return damaged_part("/markup", "a cell is larger than 1 MiB");
    text.resize(kept + (std::size_t{1} << 16));
    const ssize_t count = ::pread(file.descriptor.get(), text.data() + kept, text.size() - kept,
                                  static_cast<off_t>(offset));
    if (count <= 0) return damaged_part("/markup", "the file cannot be read");
    offset += static_cast<std::uint64_t>(count);
    text.resize(kept + static_cast<std::size_t>(count));
    std::size_t begin = 0;
    for (std::size_t end = 0; (end = text.find('>', begin)) != std::string::npos; begin = end + 1) {
      cells.add(std::string_view(text).substr(begin, end - begin));
    }
    text.erase(0, begin);
  }
  cells.add(text);
  cells.flush();
  return {};
}

}  // namespace nexa::verify::compare
