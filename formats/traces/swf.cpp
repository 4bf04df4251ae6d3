#include "formats/traces/swf.hpp"

#include <algorithm>
#include <cstring>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/os/chunk_bytes.hpp"
#include "formats/traces/swf_builder.hpp"
#include "formats/traces/swf_header.hpp"
#include "formats/traces/swf_line.hpp"
#include "formats/traces/swf_lookahead.hpp"
#include "formats/traces/swf_repairs.hpp"

namespace nexa::formats {
namespace {

using core::Error;
using core::ErrorCode;
using core::Result;

/// Reserving too much costs no memory that is not touched, but it must not fail either.
constexpr std::uint64_t max_reserved_jobs = 4'000'000;
constexpr std::uint64_t most_block_bytes = 1 << 20;
/// Fewer bytes are not worth a thread.
constexpr std::ptrdiff_t least_shared_bytes = 256 << 10;

/// Cuts the bytes into lines within one buffer and hands them to the builder.
class SwfReader {
 public:
  SwfReader(base::ByteSource& source, const SwfOptions& options)
      : source_(source),
        strict_(options.strict),
        builder_(options),
        block_bytes_(
            std::clamp<std::uint64_t>(source.size_hint(), base::chunk_bytes, most_block_bytes)),
        buffer_(2 * swf_padding + swf_max_line_bytes + block_bytes_, '\n') {}

  Result<core::Workload> read() {
    while (!at_end_) {
      const Result<void> filled = fill();
      if (!filled) return filled.error();
      const Result<void> done = consume_lines();
      if (!done) return done.error();
    }
    if (builder_.jobs().empty()) return nothing_found();
    core::Workload workload = builder_.finish();
    workload.lines_read = line_;
    workload.header = header_.take();
    return workload;
  }

 private:
  char* storage() { return buffer_.data() + swf_padding; }

  /// Moves what is left of a line to the front of the buffer and reads on behind it.
  Result<void> fill() {
    std::memmove(storage(), storage() + begin_, end_ - begin_);
    end_ -= begin_;
    begin_ = 0;
    const Result<std::size_t> count = source_.read(std::span<char>(storage() + end_, block_bytes_));
    if (!count) return located(count.error(), 0);
    end_ += *count;
    at_end_ = *count == 0;
    if (at_end_ && (end_ != 0 || skipping_)) storage()[end_++] = '\n';
    if (line_ == 0) skip_byte_order_mark();
    return {};
  }

  /// Reads all lines that are complete. What stays is shorter than `swf_max_line_bytes`.
  Result<void> consume_lines() {
    const auto* last = static_cast<const char*>(::memrchr(storage() + begin_, '\n', end_ - begin_));
    if (last != nullptr) {
      const Result<void> done = read_block(storage() + begin_, last + 1);
      if (!done) return done;
      begin_ = static_cast<std::size_t>(last + 1 - storage());
      reserve();
    }
    if (end_ - begin_ <= swf_max_line_bytes) return {};
    begin_ = end_;
    if (skipping_) return {};
    skipping_ = true;
    return too_long(line_ + 1);
  }

  /// This thread also builds all jobs, so the other one scans more than half of the lines.
  Result<void> read_block(const char* begin, const char* end) {
    if (strict_ || end - begin < least_shared_bytes) return read_lines(begin, end);
    const char* const middle = next_line(begin + (end - begin) / 16 * 7, end);
    lookahead_.start(middle, end, builder_.needs_details());
    const Result<void> done = read_lines(begin, middle);
    const SwfLookahead::Scanned scanned = lookahead_.finish();
    if (!done) return done;
    for (const SwfRecord& record : scanned.records) add_clean(record);
    return read_lines(scanned.behind, end);
  }

  void add_clean(const SwfRecord& record) {
    seen_job_line_ = true;
    builder_.add(record, ++line_);
  }

  Result<void> read_lines(const char* at, const char* end) {
    if (skipping_) {
      at = next_line(at, end);
      ++line_;
      skipping_ = false;
    }
    SwfRecord record;
    while (at != end) {
      const char* behind =
          strict_ ? nullptr : scan_clean_swf_line(at, record, builder_.needs_details());
      if (behind != nullptr) {
        add_clean(record);
        at = behind;
        continue;
      }
      ++line_;
      behind = next_line(at, end);
      const Result<void> done =
          read_carefully(std::string_view(at, static_cast<std::size_t>(behind - at - 1)));
      if (!done) return done;
      at = behind;
    }
    return {};
  }

  static const char* next_line(const char* at, const char* end) {
    const auto length = static_cast<std::size_t>(end - at);
    return static_cast<const char*>(std::memchr(at, '\n', length)) + 1;
  }

  Result<void> read_carefully(std::string_view line) {
    if (line.size() > swf_max_line_bytes) return too_long(line_);
    SwfRecord record;
    const SwfLineResult result = parse_swf_line(line, line_, strict_, record, builder_.repairs());
    if (result.failed) return located(result.error, line_);
    seen_job_line_ = seen_job_line_ || result.looks_like_job;
    if (result.kind == SwfLineKind::comment && builder_.jobs().empty()) header_.add(line);
    if (result.kind != SwfLineKind::job) return {};
    if (builder_.add(record, line_) || !strict_) return {};
    const std::size_t column = line.find_first_not_of(" \t");
    return located(Error{.code = ErrorCode::invalid_argument,
                         .message = "submit time " + std::to_string(record.submit) +
                                    " is earlier than that of the previous job",
                         .hint = "sort the lines by field 2, or read without strict mode",
                         .where = {.file = {}, .line = 0, .column = static_cast<int>(column) + 1}},
                   line_);
  }

  Result<void> too_long(std::uint64_t line) {
    if (!strict_) {
      builder_.repairs().add(SwfRepair::line_too_long, line);
      return {};
    }
    return located(
        Error{.code = ErrorCode::limit_exceeded,
              .message = "line is longer than 64 KiB",
              .hint = "a job line has 18 numbers; is this a workload log?",
              .where = {.file = {}, .line = 0, .column = static_cast<int>(swf_max_line_bytes) + 1}},
        line);
  }

  /// After the first lines, guesses how many jobs will come.
  void reserve() {
    if (reserved_ || line_ == 0) return;
    reserved_ = true;
    const std::uint64_t mean_line = begin_ / line_ + 1;
    const std::uint64_t expected = source_.size_hint() / mean_line;
    const std::uint64_t wanted = std::min(expected + expected / 8, max_reserved_jobs);
    if (wanted > builder_.jobs().size()) builder_.reserve(wanted);
  }

  void skip_byte_order_mark() {
    constexpr std::string_view mark = "\xef\xbb\xbf";
    if (std::string_view(storage(), end_).substr(0, mark.size()) == mark) begin_ = mark.size();
  }

  /// Line 0 stands for the one that was being read.
  Error located(Error error, std::uint64_t line) const {
    const std::uint64_t shown = line != 0 ? line : line_ + 1;
    error.where.file = source_.name();
    error.where.line = static_cast<int>(std::min<std::uint64_t>(shown, INT32_MAX));
    return error;
  }

  Error nothing_found() {
    Error error{.code = ErrorCode::corrupt,
                .message = "no job line found in '" + source_.name() + "'",
                .hint = "an SWF log has 18 numbers on each line that is not a comment",
                .where = {.file = source_.name(), .line = 0, .column = 0}};
    const SwfRepairLog& repairs = builder_.repairs();
    const bool jobs_dropped = repairs.count(SwfRepair::run_time_unknown) +
                                  repairs.count(SwfRepair::processors_unknown) +
                                  repairs.count(SwfRepair::too_many_processors) +
                                  repairs.count(SwfRepair::submit_unknown) !=
                              0;
    if (!jobs_dropped || !seen_job_line_) return error;
    error.message = "no usable job in '" + source_.name() + "'";
    error.hint.clear();
    for (const core::Repair& repair : repairs.report()) {
      if (!error.hint.empty()) error.hint += "; ";
      error.hint += repair.what + " (" + std::to_string(repair.count) + " lines)";
    }
    return error;
  }

  base::ByteSource& source_;
  bool strict_;
  SwfBuilder builder_;
  SwfHeader header_;
  std::size_t block_bytes_;  ///< read at a time
  std::vector<char> buffer_;
  SwfLookahead lookahead_;  ///< reads `buffer_`
  std::size_t begin_ = 0;   ///< of what is not read yet, from `storage()`
  std::size_t end_ = 0;
  std::uint64_t line_ = 0;
  bool at_end_ = false;
  bool skipping_ = false;  ///< inside a line that is too long
  bool reserved_ = false;
  bool seen_job_line_ = false;
};

}  // namespace

Result<core::Workload> read_swf(base::ByteSource& source, const SwfOptions& options) {
  return SwfReader(source, options).read();
}

Result<core::Workload> read_swf(const std::string& path, const SwfOptions& options) {
  const Result<std::unique_ptr<base::ByteSource>> source = base::open_bytes(path);
  if (!source) return source.error();
  return read_swf(**source, options);
}

}  // namespace nexa::formats
