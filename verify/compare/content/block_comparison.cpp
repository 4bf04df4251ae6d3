#include "verify/compare/content/block_comparison.hpp"

#include <algorithm>
#include <cstring>
#include <map>
#include <utility>

#include "verify/compare/plain_files.hpp"

namespace nexa::verify::compare {
namespace {

using validator::compare::ContentCheck;
using validator::compare::ContentParameters;
using validator::compare::NumberComparison;
using validator::compare::PartParameters;
using validator::compare::Side;

/// The line of each text in which they first differ.
std::pair<std::string, std::string> first_differing_lines(std::string_view a, std::string_view b) {
  constexpr std::size_t longest = 200;
  const auto at = static_cast<std::size_t>(
      std::mismatch(a.begin(), a.end(), b.begin(), b.end()).first - a.begin());
  const std::size_t line = a.substr(0, at).rfind('\n') + 1;
  const std::size_t begin = at - line > longest / 2 ? at - 20 : line;
  const auto line_in = [&](std::string_view text) {
    text = text.substr(begin, longest);
    return std::string(text.substr(0, text.find_first_of(std::string_view("\n\0", 2), at - begin)));
  };
  return {line_in(a), line_in(b)};
}

/// Whether the lines differ only in their numbers, as a column of dates does. One cell then tells
/// what the others are.
bool are_of_one_kind(std::string_view lines) {
  std::string first;
  while (!lines.empty()) {
    std::string form(lines.substr(0, lines.find('\n')));
    lines.remove_prefix(std::min(form.size() + 1, lines.size()));
    std::erase_if(form, [](char c) { return c >= '0' && c <= '9'; });
    if (form == "null") continue;
    if (!first.empty() && first != form + '\n') return false;
    first = form + '\n';
  }
  return true;
}

class BlockComparison {
 public:
  BlockComparison(const ContentParameters& parameters, const std::string& prefix)
      : parameters_(parameters), prefix_(prefix) {}

  Comparison run(ReaderProcess& from_a, ReaderProcess& from_b) {
    while (true) {
      const ContentBlock a = from_a.next();
      const ContentBlock b = from_b.next();
      if (a.kind == BlockKind::section || !are_alike(a, b)) finish_parts();
      if (!are_alike(a, b)) {
        report_structure(a, b);
        return std::move(whole_);
      }
      if (a.kind != BlockKind::section) add(a, b);
    }
  }

 private:
  struct OpenPart {
    const PartParameters* rules = nullptr;
    std::optional<NumberComparison> numbers{};
    Extent size{};
    Extent block{};
    bool text_differs = false;
  };

  /// Whether the comparison goes on with these blocks.
  static bool are_alike(const ContentBlock& a, const ContentBlock& b) {
    if (a.kind != b.kind || a.part != b.part || a.type != b.type) return false;
    if (a.kind == BlockKind::numbers) return a.data.size() == b.data.size();
    return a.kind == BlockKind::text || (a.kind < BlockKind::text && a.data == b.data);
  }

  [[nodiscard]] std::string name_of_part(const std::string& part) const {
    if (prefix_.empty()) return part;
    return part == "/" ? prefix_ : prefix_ + (part.starts_with('/') ? "" : ": ") + part;
  }

  void report_structure(const ContentBlock& a, const ContentBlock& b) {
    if (a.kind == BlockKind::error) {
      whole_.cannot_read(Side::a, name_of_part(a.part), "A: " + std::string(a.data));
    }
    if (b.kind == BlockKind::error) {
      whole_.cannot_read(Side::b, name_of_part(b.part), "B: " + std::string(b.data));
    }
    if (a.kind == BlockKind::error || b.kind == BlockKind::error) return;
    if (a.kind == BlockKind::end && b.kind == BlockKind::end) return;
    const std::string where = name_of_part(a.kind == BlockKind::end ? b.part : a.part);
    if (a.kind == BlockKind::end || b.kind == BlockKind::end) {
      whole_.differ(where, a.kind == BlockKind::end ? "B has more" : "A has more");
    } else if (a.part != b.part) {
      whole_.differ(where, "B has " + shown(name_of_part(b.part)) + " in its place");
    } else if (a.kind == BlockKind::section && b.kind == BlockKind::section) {
      const auto [line_a, line_b] = first_differing_lines(a.data, b.data);
      whole_.differ(where, shown(line_a) + " and " + shown(line_b));
    } else {
      whole_.differ(where, a.kind == BlockKind::shape ? "stored in unlike chunks of over 48 MiB"
                                                      : "the number or type of values differs");
    }
  }

  void add(const ContentBlock& a, const ContentBlock& b) {
    OpenPart& part = open_[a.part];
    if (part.rules == nullptr) part.rules = &parameters_.at(name_of_part(a.part));
    if (part.rules->check == ContentCheck::ignore) return;
    if (a.kind == BlockKind::shape) {
      Extent both(a.data.size() / sizeof(std::uint64_t));
      if (!both.empty()) std::memcpy(both.data(), a.data.data(), both.size() * sizeof both[0]);
      part.size.assign(both.begin(), both.begin() + std::ssize(both) / 2);
      part.block.assign(both.begin() + std::ssize(both) / 2, both.end());
    } else if (a.kind == BlockKind::numbers) {
      if (!part.numbers) part.numbers.emplace(part.rules->tolerance(a.type));
      add_numbers(*part.numbers, a.type, a.data.data(), b.data.data(),
                  a.data.size() / size_of(a.type));
    } else if (a.data != b.data && !std::exchange(part.text_differs, true)) {
      auto [line_a, line_b] = first_differing_lines(a.data, b.data);
      whole_.differ(name_of_part(a.part), shown(line_a) + " and " + shown(line_b));
      const bool is_attribute = a.part.find('@') != std::string::npos;
      if (whole_.texts.size() == Comparison::most_listed ||
          (!is_attribute && !are_of_one_kind(a.data)))
        return;
      whole_.texts.push_back({name_of_part(a.part), std::move(line_a), std::move(line_b)});
    }
  }

  void finish_parts() {
    for (const auto& entry : open_) {
      const OpenPart& part = entry.second;
      if (!part.numbers) continue;
      const std::string name = name_of_part(entry.first);
      whole_.add_part(name, *part.numbers, [&](std::uint64_t index) {
        if (part.size.empty()) return index_place(name == "/" ? "" : name, index);
        return name + coordinates_text(coordinates_at(part.size, part.block, index));
      });
    }
    open_.clear();
  }

  const ContentParameters& parameters_;
  const std::string& prefix_;
  std::map<std::string, OpenPart> open_;  ///< of the current section
  Comparison whole_;
};

}  // namespace

core::Result<Comparison> compare_blocks(const ResultFile& a, const ResultFile& b,
                                        const ContentReader& reader,
                                        const ContentParameters& parameters,
                                        const std::string& prefix) {
  const auto from_a = ReaderProcess::start(a, reader);
  if (!from_a) return from_a.error();
  const auto from_b = ReaderProcess::start(b, reader);
  if (!from_b) return from_b.error();
  return BlockComparison(parameters, prefix).run(**from_a, **from_b);
}

}  // namespace nexa::verify::compare
