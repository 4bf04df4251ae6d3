#include "verify/compare/kept_lines.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "verify/compare/output_comparer.hpp"

namespace nexa::verify::compare {

namespace {

core::Result<ScratchFile> kept_copy(const std::string& path, const base::LineFilter& filter,
                                    const std::string& scratch, WorkBudget& budget) {
  auto lines = KeptLines::open(path, filter, budget);
  if (!lines) return lines.error();
  auto copy = ScratchFile::create(scratch);
  if (!copy) return copy;
  while (true) {
    const auto line = lines->next();
    if (!line) return line.error();
    const auto written = line->empty() ? copy->finish() : copy->write(*line);
    if (!written) return written.error();
    if (line->empty()) return copy;
  }
}

}  // namespace

core::Result<std::pair<ScratchFile, ScratchFile>> without_ignored_lines(
    const std::string& a, const std::string& b, const base::LineFilter& filter,
    const std::string& scratch) {
  // Ordinary patterns are matched at hundreds of megabytes per second.
  WorkBudget budget(20 + (size_of_both(a, b) >> 21U));
  auto kept_a = kept_copy(a, filter, scratch, budget);
  if (!kept_a) return kept_a.error();
  auto kept_b = kept_copy(b, filter, scratch, budget);
  if (!kept_b) return kept_b.error();
  return std::pair(std::move(*kept_a), std::move(*kept_b));
}

KeptLines::KeptLines(ResultFile file, const base::LineFilter& filter, WorkBudget& budget)
    : file_(std::move(file)), filter_(&filter), budget_(&budget) {}

core::Result<KeptLines> KeptLines::open(const std::string& path, const base::LineFilter& filter,
                                        WorkBudget& budget) {
  auto file = open_result_file(path, Links::refuse);
  if (!file) return file.error();
  return KeptLines(std::move(*file), filter, budget);
}

core::Result<std::string_view> KeptLines::next_piece() {
  while (true) {
    const std::string_view rest = std::string_view(buffer_).substr(begin_, longest_line);
    const std::size_t end = rest.find('\n');
    if (end != std::string_view::npos || rest.size() == longest_line || at_end_) {
      const std::string_view piece = end == std::string_view::npos ? rest : rest.substr(0, end + 1);
      begin_ += piece.size();
      return piece;
    }
    buffer_.erase(0, std::exchange(begin_, 0));
    const std::size_t kept = buffer_.size();
    buffer_.resize(kept + longest_line);
    const ssize_t count = ::read(file_.descriptor.get(), buffer_.data() + kept, longest_line);
    if (count < 0 && errno != EINTR) return base::system_error("read", file_.path, errno);
    buffer_.resize(kept + static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
    at_end_ = count == 0;
  }
}

core::Result<std::string_view> KeptLines::next() {
  while (true) {
    auto piece = next_piece();
    if (!piece) return piece;
    offset_ = next_offset_;
    next_offset_ += piece->size();
    const bool continues = in_long_line_;
    if (!continues) ++number_;
    in_long_line_ = piece->size() == longest_line && !piece->ends_with('\n');
    is_whole_ = !continues && !in_long_line_;
    if (!budget_->spend(piece->size())) {
      return core::make_error(core::ErrorCode::limit_exceeded,
                              "line matching takes too long; simplify 'ignore_lines'");
    }
    if (piece->empty() || !is_whole_) return piece;
    const base::IgnoredText ignored = filter_->ignored_in(*piece);
    if (ignored.is_whole_line) continue;
    if (ignored.fields.empty()) return piece;
    masked_ = base::with_fields_replaced(*piece, ignored.fields, base::masked_field);
    return std::string_view(masked_);
  }
}

}  // namespace nexa::verify::compare
