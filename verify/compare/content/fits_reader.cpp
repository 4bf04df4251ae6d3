#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <optional>
#include <variant>
#include <vector>

#include "base/os/shared_library.hpp"
#include "validator/compare/text_tokens.hpp"
#include "verify/compare/content/file_format.hpp"
#include "verify/compare/content/readers.hpp"

namespace nexa::verify::compare {
namespace fits {

using core::Result;
using File = void*;
using Long = long long;
using Card = std::array<char, 81>;

/// The functions are declared here, so that building needs no CFITSIO. They and the constants below
/// are the same in its releases 3 and 4. Each does nothing if its last argument holds an error.
struct Library {
  int (*open)(File*, const char*, int, int*) = nullptr;
  void (*message)(int, char*) = nullptr;
  int (*move_to)(File, int, int*, int*) = nullptr;
  int (*offsets)(File, Long*, Long*, Long*, int*) = nullptr;
  int (*card_count)(File, int*, int*, int*) = nullptr;
  int (*card)(File, int, char*, char*, char*, int*) = nullptr;
  int (*card_class)(char*) = nullptr;
  int (*is_compressed)(File, int*) = nullptr;
  int (*text_key)(File, const char*, char*, char*, int*) = nullptr;
  int (*image)(File, int, int*, int*, Long*, int*) = nullptr;
  int (*scale_image)(File, double, double, int*) = nullptr;
  int (*read_image)(File, int, Long, Long, void*, void*, int*, int*) = nullptr;
  int (*row_count)(File, Long*, int*) = nullptr;
  int (*column_count)(File, int*, int*) = nullptr;
  int (*column)(File, int, int*, Long*, Long*, int*) = nullptr;
  int (*scale_column)(File, int, double, double, int*) = nullptr;
  int (*cell_length)(File, int, Long, Long*, Long*, int*) = nullptr;
  int (*read_column)(File, int, int, Long, Long, Long, void*, void*, int*, int*) = nullptr;
};

constexpr int end_of_file = 107;
constexpr int image_unit = 0;
constexpr int ascii_table = 1;
constexpr int structure_class = 10;  ///< of keywords, as are the next
constexpr int compression_class = 20;
constexpr int checksum_class = 100;
constexpr int long_code = 81;
constexpr int bit_code = 1;
constexpr int string_code = 16;

struct ValueType {
  int code;
  int read_as;
  int bits_per_pixel;  ///< zero: only in tables
  NumberType number;
  Long numbers;  ///< per value
};
constexpr std::array<ValueType, 11> value_types{{{bit_code, 11, 0, NumberType::u8, 1},
                                                 {11, 11, 8, NumberType::u8, 1},
                                                 {14, 14, 0, NumberType::u8, 1},
                                                 {string_code, 11, 0, NumberType::u8, 1},
                                                 {21, 21, 16, NumberType::i16, 1},
                                                 {41, 31, 32, NumberType::i32, 1},
                                                 {81, 81, 64, NumberType::i64, 1},
                                                 {42, 42, -32, NumberType::f32, 1},
                                                 {82, 82, -64, NumberType::f64, 1},
                                                 {83, 83, 0, NumberType::f32, 2},
                                                 {163, 163, 0, NumberType::f64, 2}}};

Result<Library> load() {
  const auto shared = base::SharedLibrary::load_any("libcfitsio.so", 12, 7, "FITS files",
                                                    "'libcfitsio10' (Debian 12) or 'cfitsio'");
  if (!shared) return shared.error();
  Library ff;
  const bool complete =
      shared->find("ffdkopn", ff.open) && shared->find("ffgerr", ff.message) &&
      shared->find("ffmahd", ff.move_to) && shared->find("ffghadll", ff.offsets) &&
      shared->find("ffghsp", ff.card_count) && shared->find("ffgkyn", ff.card) &&
      shared->find("ffgkcl", ff.card_class) && shared->find("ffgkys", ff.text_key) &&
      shared->find("ffgiprll", ff.image) && shared->find("ffpscl", ff.scale_image) &&
      shared->find("ffgpv", ff.read_image) && shared->find("ffgnrwll", ff.row_count) &&
      shared->find("ffgncl", ff.column_count) && shared->find("ffgtclll", ff.column) &&
      shared->find("fftscl", ff.scale_column) && shared->find("ffgdesll", ff.cell_length) &&
      shared->find("ffgcv", ff.read_column) &&
      shared->find("fits_is_compressed_image", ff.is_compressed);
  if (complete) return ff;
  return core::make_error(core::ErrorCode::unsupported, "libcfitsio is too old; install CFITSIO 4");
}

struct Column {
  int number = 0;
  std::string part;
  ValueType type{};
  Long repeat = 0;
  Long width = 0;
  bool is_variable = false;
};

/// Units are named by their index, from `/0`. Values are read as stored, without their scaling.
class FileWalk {
 public:
  FileWalk(const Library& library, BlockWriter& out) : ff_(library), out_(out) {}

  Result<void> run(const ResultFile& file) {
    bytes_left_ = most_inflated_bytes(file);
    ff_.open(&file_, descriptor_path(file).c_str(), 0, &status_);
    Long end = 0;
    for (int unit = 0; is_good(); ++unit) {
      part_ = '/' + std::to_string(unit);
      int kind = 0;
      if (ff_.move_to(file_, unit + 1, &kind, &status_) == end_of_file && unit > 0)
        return check_padding(file, end);
      Long begin = 0;
      if (is_good()) ff_.offsets(file_, &begin, &begin, &end, &status_);
      const std::string path = part_;
      read_header(path);
      if (is_good()) kind == image_unit ? read_image() : read_table(path, kind == ascii_table);
    }
    Card message{};
    ff_.message(status_, message.data());
    return damaged_part(part_, problem_.empty() ? message.data() : problem_);
  }

 private:
  [[nodiscard]] bool is_good() const { return status_ == 0 && problem_.empty(); }

  /// CFITSIO takes a header of zeros for the end of the file.
  [[nodiscard]] Result<void> check_padding(const ResultFile& file, Long offset) const {
    std::string bytes(std::size_t{1} << 16, '\0');
    for (ssize_t count = 0;
         (count = ::pread(file.descriptor.get(), bytes.data(), bytes.size(), offset)) > 0;
         offset += count) {
      if (bytes.find_first_not_of(std::string_view("\0 ", 2)) != std::string::npos) {
        return damaged_part(part_, "data follow without a valid header");
      }
    }
    return {};
  }

  void spend(std::uint64_t bytes) {
    if (bytes > bytes_left_) problem_ = "the file declares more values than it can hold";
    bytes_left_ -= std::min(bytes, bytes_left_);
  }

  void read_header(const std::string& path) {
    int count = 0;
    int room = 0;
    if (status_ != 0 || ff_.card_count(file_, &count, &room, &status_) != 0) return;
    out_.section(path, "a header");
    for (int i = 1; i <= count; ++i) {
      Card name{};
      Card value{};
      Card comment{};
      if (ff_.card(file_, i, name.data(), value.data(), comment.data(), &status_) != 0) return;
      std::string record = name.data();
      record.resize(80, ' ');
      const int kind = ff_.card_class(record.data());
      if (is_history(name.data()) || kind == structure_class || kind == checksum_class ||
          (kind == compression_class && ff_.is_compressed(file_, &status_) != 0)) {
        continue;
      }
      const std::string part = path + '@' + name.data();
      out_.section(part, "a keyword");
      const auto number = validator::compare::number_in(value.data());
      if (number && std::holds_alternative<double>(*number)) {
        std::memcpy(out_.buffer(), &std::get<double>(*number), sizeof(double));
        out_.numbers(part, NumberType::f64, 1);
      } else {
        out_.text(part, value[0] != '\0' ? value.data() : comment.data());
      }
    }
  }

  void read_image() {
    int bits = 0;
    int rank = 0;
    std::array<Long, 999> axes{};
    Long header = 0;
    Long begin = 0;
    Long end = 0;
    ff_.image(file_, axes.size(), &bits, &rank, axes.data(), &status_);
    if (ff_.offsets(file_, &header, &begin, &end, &status_) != 0) return;
    const auto* const type =
        std::find_if(value_types.begin(), value_types.end(),
                     [&](const auto& one) { return one.bits_per_pixel == bits; });
    Extent size(axes.begin(), axes.begin() + std::clamp<int>(rank, 0, axes.size()));
    std::reverse(size.begin(), size.end());
    const std::uint64_t pixels = size.empty() ? 0 : array_bytes(size, 1);
    if (bits == 0 || type == value_types.end() || (pixels == 0 && end > begin)) {
      problem_ = "only images and tables are supported";
      return;
    }
    spend(size.empty() ? 0 : array_bytes(size, size_of(type->number)));
    out_.array(part_, "BITPIX " + std::to_string(bits), size, size);
    if (pixels != 0) ff_.scale_image(file_, 1, 0, &status_);
    const std::uint64_t step = BlockWriter::block_bytes / size_of(type->number);
    for (std::uint64_t first = 0; first < pixels && is_good(); first += step) {
      const std::uint64_t count = std::min(step, pixels - first);
      int has_null = 0;
      ff_.read_image(file_, type->read_as, static_cast<Long>(first) + 1, static_cast<Long>(count),
                     nullptr, out_.buffer(), &has_null, &status_);
      if (is_good()) out_.numbers(part_, type->number, count);
    }
  }

  std::optional<Column> column_of(int number, const std::string& path, bool is_ascii) {
    Column column{.number = number, .part = {}};
    Card name{};
    int no_name = 0;
    ff_.text_key(file_, ("TTYPE" + std::to_string(number)).c_str(), name.data(), nullptr, &no_name);
    part_ = column.part = path + '/' + (no_name == 0 ? name.data() : std::to_string(number));
    int code = 0;
    ff_.column(file_, number, &code, &column.repeat, &column.width, &status_);
    ff_.scale_column(file_, number, 1, 0, &status_);
    column.is_variable = code < 0;
    if (is_ascii && (code == 21 || code == 41)) code = long_code;  // its width is no limit
    const auto* const type =
        std::find_if(value_types.begin(), value_types.end(),
                     [&](const auto& one) { return one.code == std::abs(code); });
    if (status_ == 0 && type == value_types.end()) problem_ = "the column has an unknown type";
    if (!is_good()) return std::nullopt;
    column.type = *type;
    return column;
  }

  /// `rows` cells of `length` values each, from `row` on.
  void read_cells(const Column& column, Long row, Long rows, Long length) {
    if (column.type.code == bit_code) length = (length + 7) / 8;
    const auto value_bytes = static_cast<Long>(size_of(column.type.number)) * column.type.numbers;
    spend(array_bytes({static_cast<std::uint64_t>(rows), static_cast<std::uint64_t>(length)},
                      static_cast<std::uint64_t>(value_bytes)));
    const Long step = static_cast<Long>(BlockWriter::block_bytes) / value_bytes;
    for (Long first = 0; is_good() && first < rows * length; first += step) {
      const Long count = std::min(step, rows * length - first);
      int has_null = 0;
      ff_.read_column(file_, column.type.read_as, column.number, row + first / length,
                      first % length + 1, count, nullptr, out_.buffer(), &has_null, &status_);
      if (!is_good()) return;
      if (column.type.code == string_code) {
        out_.text(part_, std::string(out_.buffer(), static_cast<std::size_t>(count)));
      } else {
        out_.numbers(part_, column.type.number,
                     static_cast<std::size_t>(count * column.type.numbers));
      }
    }
  }

  void read_ascii_strings(const Column& column, Long row, Long rows) {
    std::string lines;
    std::string cell(static_cast<std::size_t>(std::max<Long>(column.width, 0)) + 2, '\0');
    for (Long i = 0; i < rows && is_good(); ++i) {
      char* text = cell.data();
      int has_null = 0;
      ff_.read_column(file_, string_code, column.number, row + i, 1, 1, nullptr, &text, &has_null,
                      &status_);
      lines.append(text).push_back('\n');
    }
    out_.text(part_, lines);
  }

  void read_rows(const Column& column, Long row, Long rows, bool is_ascii) {
    part_ = column.part;
    if (is_ascii && column.type.code == string_code) return read_ascii_strings(column, row, rows);
    if (!column.is_variable) return read_cells(column, row, rows, column.repeat);
    for (Long i = 0; i < rows && is_good(); ++i) {
      Long length = 0;
      Long offset = 0;
      ff_.cell_length(file_, column.number, row + i, &length, &offset, &status_);
      out_.text(part_, std::to_string(length) + " values\n");
      read_cells(column, row + i, 1, length);
    }
  }

  void read_table(const std::string& path, bool is_ascii) {
    Long rows = 0;
    int count = 0;
    ff_.row_count(file_, &rows, &status_);
    ff_.column_count(file_, &count, &status_);
    std::vector<Column> columns;
    std::string layout = std::to_string(rows) + " rows\n";
    Long row_bytes = 1;
    for (int number = 1; number <= count; ++number) {
      const auto column = column_of(number, path, is_ascii);
      if (!column) return;
      layout += column->part + ": " + std::to_string(column->is_variable ? 0 : column->repeat) +
                " of type " + std::to_string(column->type.code) + '\n';
      row_bytes += std::clamp<Long>(column->repeat, 1, 1 << 20) *
                   static_cast<Long>(size_of(column->type.number));
      columns.push_back(*column);
    }
    out_.section(path, layout);
    spend(static_cast<std::uint64_t>(rows));
    // CFITSIO buffers about this much, and each column is read from the same rows.
    const Long step = std::max<Long>(1, 100'000 / row_bytes);
    for (Long row = 1; row <= rows && is_good(); row += step) {
      for (const Column& column : columns) {
        if (is_good()) read_rows(column, row, std::min(step, rows - row + 1), is_ascii);
      }
    }
  }

  const Library& ff_;
  BlockWriter& out_;
  File file_ = nullptr;
  int status_ = 0;
  std::string problem_;
  std::string part_ = "/0";
  std::uint64_t bytes_left_ = 0;
};

}  // namespace fits

core::Result<ContentReader> fits_reader() {
  static const core::Result<fits::Library> library = fits::load();
  if (!library) return library.error();
  return ContentReader([](const ResultFile& file, BlockWriter& out) {
    return fits::FileWalk(*library, out).run(file);
  });
}

}  // namespace nexa::verify::compare
