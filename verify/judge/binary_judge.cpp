#include "verify/judge/binary_judge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <optional>

namespace nexa::verify::judge {
namespace {

/// Bytes that have the same place in all files.
struct Region {
  enum class Type : std::uint8_t { text, integer, real };
  std::size_t begin = 0;
  std::size_t size = 0;
  Type type = Type::text;
  bool is_big_endian = false;

  [[nodiscard]] std::string text_in(const std::string& file) const {
    if (type == Type::text) return file.substr(begin, size);
    std::uint64_t bits = 0;
    for (std::size_t i = 0; i < size; ++i) {
      bits =
          bits << 8U | static_cast<unsigned char>(file[begin + (is_big_endian ? i : size - 1 - i)]);
    }
    return type == Type::integer ? std::to_string(bits)
                                 : fmt::format("{}", std::bit_cast<double>(bits));
  }
};

class RegionFinder {
 public:
  RegionFinder(const Context& context, std::span<const std::string> files)
      : context_(context), files_(files), first_(files[reference]) {}

  /// Those with differences. It gives up on a file with many.
  [[nodiscard]] std::vector<Region> find() {
    constexpr std::size_t most_differences = 20'000;
    std::vector<Region> regions;
    std::size_t end = 0;
    for (std::size_t at = 0, count = 0; at < first_.size() && count < most_differences; ++at) {
      if (holds_for_all([&](const std::string& file) { return file[at] == first_[at]; })) continue;
      ++count;
      auto region = unix_time_at(at, end);
      if (!region) region = text_at(at, end);
      other_differences_ += region ? 0U : 1U;
      if (!region) continue;
      regions.push_back(*region);
      at = (end = region->begin + region->size) - 1;
    }
    return regions;
  }

  /// After `find`: the number of differing bytes in no region.
  [[nodiscard]] std::size_t other_differences() const { return other_differences_; }

 private:
  template <class Holds>
  [[nodiscard]] bool holds_for_all(Holds holds) const {
    return std::all_of(files_.begin(), files_.end(), holds);
  }

  /// The first of the regions around `at` that `fits`.
  template <class Fits>
  [[nodiscard]] std::optional<Region> search(std::size_t at, std::size_t least, std::size_t size,
                                             Region::Type type, Fits fits) const {
    for (std::size_t back = 0; back < size && back <= at - least; ++back) {
      for (const bool is_big_endian : {false, true}) {
        const Region region{at - back, size, type, is_big_endian};
        if (region.begin + size <= first_.size() && fits(region)) return region;
      }
    }
    return std::nullopt;
  }

  [[nodiscard]] std::optional<Region> unix_time_at(std::size_t at, std::size_t least) const {
    const auto fits = [this](const Region& region) {
      return context_.dates.is_own_time({region.text_in(first_), Form::number},
                                        context_.runs[reference]);
    };
    auto region = search(at, least, 4, Region::Type::integer, fits);
    if (!region) region = search(at, least, 8, Region::Type::integer, fits);
    return region ? region : search(at, least, 8, Region::Type::real, fits);
  }

  [[nodiscard]] std::optional<Region> text_at(std::size_t at, std::size_t least) const {
    constexpr std::size_t shortest = 8;
    const auto is_printable = [this](std::size_t offset) {
      return holds_for_all(
          [&](const auto& file) { return file[offset] >= ' ' && file[offset] <= '~'; });
    };
    std::size_t begin = at;
    std::size_t end = at;
    while (end < first_.size() && is_printable(end)) ++end;
    while (end != at && begin > least && is_printable(begin - 1)) --begin;
    return end - begin < shortest ? std::nullopt : std::optional(Region{begin, end - begin});
  }

  const Context& context_;
  std::span<const std::string> files_;
  const std::string& first_;
  std::size_t other_differences_ = 0;
};

/// A word, which makes the place a part of a line's shape.
std::string label_of(const Region& region, std::size_t file_size) {
  std::string label = fmt::format("{}x{}", region.begin, file_size);
  for (char& c : label) c = c == 'x' ? c : static_cast<char>(c - '0' + 'a');
  return label + ' ';
}

}  // namespace

TextJudgement judge_binary(const Context& context, TextRules rules,
                           std::span<const std::string> files) {
  const std::string& first = files[reference];
  // The types of its numbers are not known.
  rules = {.file = rules.file, .allows_rounding = false};
  rules.allows_clock = std::all_of(files.begin(), files.end(),
                                   [&](const auto& file) { return file.size() == first.size(); });
  if (!rules.allows_clock) return judge_text(context, rules, files);
  RegionFinder finder(context, files);
  const std::vector<Region> regions = finder.find();
  // Among many numbers that differ, some look like text by chance. Checksums are few.
  constexpr std::size_t most_per_region = 64;
  rules.allows_clock = finder.other_differences() <= most_per_region * regions.size();
  std::vector<std::string> texts;
  for (const std::string& file : files) {
    std::string& text = texts.emplace_back();
    for (const Region& region : regions)
      text += label_of(region, first.size()) + region.text_in(file) + '\n';
  }
  TextJudgement judgement = judge_text(context, rules, texts);
  for (std::size_t run = 0; run < files.size(); ++run) {
    ExcusedText& excused = judgement.runs[run];
    excused.text = files[run];
    for (std::size_t i = 0; i < regions.size(); ++i) {
      const Region& region = regions[i];
      if (excused.equal_lines[i] == i)
        excused.text.replace(region.begin, region.size, first, region.begin, region.size);
    }
    for (Excuse& excuse : excused.excuses) {
      const std::size_t index = std::min(std::exchange(excuse.line, 0), regions.size()) - 1;
      excuse.text.replace(0, excuse.text.find(' '), fmt::format("byte {}:", regions[index].begin));
    }
  }
  return judgement;
}

}  // namespace nexa::verify::judge
