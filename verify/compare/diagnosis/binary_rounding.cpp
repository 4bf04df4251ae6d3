#include "verify/compare/diagnosis/binary_rounding.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <string_view>

#include "validator/compare/rounding_profile.hpp"
#include "verify/compare/result_file.hpp"

namespace nexa::verify::compare {
namespace {

struct FloatLayout {
  std::size_t width;
  bool is_big_endian;
  std::size_t neighbours;  ///< plausible ones that show an array; random bytes rarely have them
  double range;            ///< of plausible magnitudes, around 1
  double relative;
  double near_zero;
};

constexpr double doubles_apart = validator::compare::usual_double_rounding;
constexpr double singles_apart = validator::compare::largest_rounding;
constexpr std::array<FloatLayout, 4> float_layouts{{{8, false, 2, 1e30, doubles_apart, 1e-10},
                                                    {8, true, 2, 1e30, doubles_apart, 1e-10},
                                                    {4, false, 8, 1e12, singles_apart, 1e-5},
                                                    {4, true, 8, 1e12, singles_apart, 1e-5}}};
constexpr std::size_t farthest_neighbour = 32;

double float_at(std::string_view bytes, std::size_t at, const FloatLayout& layout) {
  std::uint64_t bits = 0;
  for (std::size_t i = 0; i < layout.width; ++i) {
    const std::size_t next = layout.is_big_endian ? i : layout.width - 1 - i;
    bits = bits << 8U | static_cast<unsigned char>(bytes[at + next]);
  }
  return layout.width == 8 ? std::bit_cast<double>(bits)
                           : double{std::bit_cast<float>(static_cast<std::uint32_t>(bits))};
}

/// Other data, read as such numbers, mostly has magnitudes that no measurement has.
bool is_array_of(std::string_view bytes, const FloatLayout& layout, double range) {
  for (std::size_t at = 0; at + layout.width <= bytes.size(); at += layout.width) {
    const double size = std::abs(float_at(bytes, at, layout));
    if (size != 0 && (size < 1 / range || size > range)) return false;
  }
  return true;
}

/// Two float32 also read as a plausible float64, and one of them then counts as its last bits. The
/// low half of a true float64 is random.
struct LowHalves {
  std::size_t count = 0;      ///< that are not zero
  std::size_t plausible = 0;  ///< as float32; half of the random ones are
  std::size_t alike = 0;      ///< in magnitude to their high half; a sixth of the random ones are

  std::size_t integers = 0;  ///< below 2^20, as in records of an index and a float32

  LowHalves(std::string_view bytes, bool is_big_endian) {
    const FloatLayout& single = float_layouts.at(is_big_endian ? 3 : 2);
    for (std::size_t at = 0; at + 8 <= bytes.size(); at += 8) {
      const double low = std::abs(float_at(bytes, is_big_endian ? at + 4 : at, single));
      const double high = std::abs(float_at(bytes, is_big_endian ? at : at + 4, single));
      count += low != 0 ? 1 : 0;
      integers += low != 0 && low < 0x1p-129 ? 1 : 0;
      plausible += low > 1e-20 && low < 1e20 ? 1 : 0;
      alike += low > 1e-6 * high && low < 1e6 * high ? 1 : 0;
    }
  }
};

/// The same stretch of both files.
struct BytePair {
  std::string_view a;
  std::string_view b;

  /// The smaller magnitude of the two values; NaN if one is implausible.
  [[nodiscard]] double magnitude(std::size_t at, const FloatLayout& layout) const {
    const auto [low, high] =
        std::minmax({std::abs(float_at(a, at, layout)), std::abs(float_at(b, at, layout))});
    const bool is_plausible = high < layout.range && (low == 0 || low > 1 / layout.range);
    return is_plausible ? low : std::nan("");
  }

  /// Python's pickle marks a single float so.
  [[nodiscard]] bool is_pickled_float(std::size_t at, const FloatLayout& layout) const {
    return layout.width == 8 && a.substr(0, at).ends_with(layout.is_big_endian ? "G" : "C\x08");
  }

  [[nodiscard]] bool is_among_singles(std::size_t at, const FloatLayout& layout) const {
    const LowHalves halves(a.substr(at - std::min(at, std::size_t{64}) / 8 * 8, 128),
                           layout.is_big_endian);
    // Repeated values would be alike by one chance.
    return halves.alike + halves.integers >= 14 && a.substr(at, 8) != a.substr(at + 8, 8);
  }

  [[nodiscard]] bool is_rounded(std::size_t at, const FloatLayout& layout) const {
    const std::string_view around = a.substr(at - std::min(at, layout.width), 3 * layout.width);
    if (std::all_of(around.begin(), around.end(), [](char c) { return c >= '\t'; }) &&
        std::none_of(around.begin(), around.end(), [](char c) { return c > '~'; })) {
      return false;  // text
    }
    const double own = magnitude(at, layout);
    const double apart = std::abs(float_at(a, at, layout) - float_at(b, at, layout));
    if (std::isnan(own) || !std::isfinite(apart)) return false;
    if (layout.width == 8 && is_among_singles(at, layout)) return false;
    std::size_t plausible = 0;
    double scale = own;
    for (const bool is_after : {false, true}) {
      for (std::size_t step = 1; step <= farthest_neighbour; ++step) {
        if (apart <= layout.relative * own && plausible >= layout.neighbours) return true;
        const std::size_t far = step * layout.width;
        if (is_after ? at + far + layout.width > a.size() : far > at) break;
        const double size = magnitude(is_after ? at + far : at - far, layout);
        if (std::isnan(size)) break;
        if (size > 0) ++plausible;
        scale = std::max(scale, size);
      }
    }
    if (apart <= layout.relative * own)
      return plausible >= layout.neighbours || is_pickled_float(at, layout);
    return plausible >= 4 * layout.neighbours && apart <= layout.near_zero * scale;
  }

  /// The end of a number that explains the differing byte at `at`; zero if none does. Numbers begin
  /// at `earliest` or later.
  [[nodiscard]] std::size_t end_of_number(std::size_t at, std::size_t earliest) const {
    for (const FloatLayout& layout : float_layouts) {
      for (std::size_t back = 0; back < layout.width && back <= at - earliest; ++back) {
        const std::size_t begin = at - back;
        if (begin + layout.width <= a.size() && is_rounded(begin, layout))
          return begin + layout.width;
      }
    }
    return 0;
  }
};

}  // namespace

std::string_view raw_array_format(const std::string& path, std::uint64_t offset) {
  const auto file = open_result_file(path, Links::refuse);
  if (!file) return {};
  const auto read = [&](std::uint64_t begin, std::size_t length) {
    std::string bytes(length, '\0');
    const ssize_t count =
        ::pread(file->descriptor.get(), bytes.data(), length, static_cast<off_t>(begin));
    bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
    return bytes;
  };
  const std::string head = read(0, 256);
  const LowHalves halves(read((offset - std::min<std::uint64_t>(offset, 2048)) / 8 * 8, 4096),
                         false);
  if (2 * halves.integers > halves.count && halves.count >= 8) return {};
  const bool are_singles = 2 * halves.alike > halves.count ||
                           (halves.count >= 16 && 10 * halves.plausible >= 9 * halves.count);
  const bool fits_singles = is_array_of(head, float_layouts[2], 1e20);
  if (!(are_singles && fits_singles) && is_array_of(head, float_layouts[0], 1e40)) return "f64";
  return fits_singles ? "f32" : "";
}

bool seem_to_differ_by_rounding(const std::string& a, const std::string& b, WorkBudget& budget) {
  constexpr std::uint64_t piece = std::uint64_t{1} << 20;
  constexpr std::uint64_t margin = 16 * farthest_neighbour;
  const auto file_a = open_result_file(a, Links::refuse);
  const auto file_b = open_result_file(b, Links::refuse);
  if (!file_a || !file_b || file_a->size != file_b->size) return false;
  std::string bytes_a;
  std::string bytes_b;
  for (std::uint64_t next = 0; next < file_a->size;) {
    const std::uint64_t offset = next - std::min(next, margin);
    const auto read = [&](const ResultFile& file, std::string& bytes) {
      bytes.resize(std::min(piece + 2 * margin, file.size - offset));
      return ::pread(file.descriptor.get(), bytes.data(), bytes.size(),
                     static_cast<off_t>(offset)) == std::ssize(bytes);
    };
    if (!read(*file_a, bytes_a) || !read(*file_b, bytes_b) || !budget.spend(piece)) return false;
    const BytePair pair{bytes_a, bytes_b};
    const std::size_t end = std::min(bytes_a.size(), next - offset + piece);
    std::size_t explained = 0;
    std::size_t at = next - offset;
    while (at < end) {
      if (bytes_a[at] == bytes_b[at]) {
        ++at;
        continue;
      }
      at = explained = pair.end_of_number(at, explained);
      if (explained == 0) return false;
    }
    next = offset + at;
  }
  return true;
}

}  // namespace nexa::verify::compare
