#include "verify/judge/varying_lines.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <optional>
#include <unordered_map>
#include <utility>

namespace nexa::verify::judge {
namespace {

/// Corresponding lines, by their positions in each text.
using LineVersions = std::array<std::vector<std::size_t>, 3>;

/// Its words without digits. Unlike a `SplitText`'s shape, it is equal for hexadecimal numbers.
std::string outline_of(std::string line) {
  static const RE2 value(R"(\s*[-+]?[\w.+-]*\d[\w.+-]*\s*)", RE2::Latin1);
  RE2::GlobalReplace(&line, value, "0");
  return line;
}

void append(LineVersions& to, const LineVersions& lines) {
  for (std::size_t run = 0; run < to.size(); ++run)
    to[run].insert(to[run].end(), lines[run].begin(), lines[run].end());
}

LineVersions row_of(const LineVersions& versions, std::size_t row) {
  return {{{versions[0][row]}, {versions[1][row]}, {versions[2][row]}}};
}

/// The replica that has some of the lines, but fewer than the other two runs agree on.
std::optional<std::size_t> replica_with_fewer(const LineVersions& versions) {
  for (const auto& [one, other] : {std::pair(subject, reference), std::pair(reference, subject)}) {
    if (!versions[one].empty() && versions[one].size() < versions[other].size() &&
        versions[other].size() == versions[witness].size())
      return one;
  }
  return std::nullopt;
}

class VaryingLines {
 public:
  VaryingLines(const Context& context, const UserTolerance& tolerance, std::span<ExcusedText> texts)
      : context_(context), tolerance_(tolerance), texts_(texts) {
    for (std::size_t run = 0; run < lines_.size(); ++run)
      lines_[run] = SplitText(texts[run].text, context.splitter).lines;
  }

  void remove() {
    for (const LineVersions& versions : corresponding_lines()) {
      const bool is_only_in_witness = versions[subject].empty() && versions[reference].empty();
      if (versions[witness].empty() || (!is_only_in_witness && has_majority(versions))) continue;
      if (is_contradicted(versions)) continue;
      if (!is_only_in_witness) list(versions);
      for (std::size_t run = 0; run < lines_.size(); ++run) {
        for (const std::size_t line : versions[run]) lines_[run][line] = {};
      }
    }
    for (std::size_t run = 0; run < lines_.size(); ++run) {
      std::string kept;
      for (const std::string_view line : lines_[run]) kept += line;
      texts_[run].text = std::move(kept);
    }
  }

 private:
  void list(const LineVersions& versions) {
    constexpr std::size_t longest_text = 160;
    const std::size_t run = versions[subject].empty() ? reference : subject;
    const std::size_t first = std::ranges::min(versions[run]);
    const std::string_view text = lines_[run][first];
    texts_[subject].has_computed = false;
    texts_[subject].excuses.push_back(
        {.cause = Cause::varies,
         .line = first + 1,
         .count = versions[run].size(),
         .text = std::string(text.substr(0, std::min(text.find_first_of("\r\n"), longest_text)))});
  }

  /// Two runs repeat such progress lines, so they are not random.
  [[nodiscard]] bool is_contradicted(const LineVersions& versions) const {
    return std::ranges::any_of(versions[subject], [&](std::size_t line) {
      return texts_[subject].contradicted_lines.contains(lines_[subject][line]);
    });
  }

  [[nodiscard]] bool are_alike(const LineVersions& versions, std::size_t a, std::size_t b,
                               double spread) const {
    // The replicas' own difference is no rounding if the witness has a third value for each line.
    const bool allows_rounding = b == witness || versions[witness].size() != versions[a].size();
    const auto is_close = [&](std::string_view one, std::string_view other) {
      const Fields from = context_.splitter.split(one);
      const Fields to = context_.splitter.split(other);
      return std::ranges::all_of(changes_between(from, to), [&](const Change& change) {
        return (allows_rounding && is_rounding(change)) || relative_size(change) < spread ||
               is_tolerated(change, tolerance_);
      });
    };
    std::array<std::vector<std::string_view>, 2> both;
    for (const std::size_t line : versions[a]) both[0].push_back(lines_[a][line]);
    for (const std::size_t line : versions[b]) both[1].push_back(lines_[b][line]);
    if (std::ranges::equal(both[0], both[1], is_close)) return true;
    for (auto& lines : both) std::ranges::sort(lines);
    return both[0] == both[1];
  }

  [[nodiscard]] bool has_majority(const LineVersions& versions) const {
    const auto pairs_within = [&](double spread) {
      const std::array pairs{are_alike(versions, subject, reference, spread),
                             are_alike(versions, subject, witness, spread),
                             are_alike(versions, reference, witness, spread)};
      return std::ranges::count(pairs, true);
    };
    // Two runs that share six digits do not excuse a third that shares fewer than three.
    return pairs_within(0) != 0 || (pairs_within(1e-6) == 1 && pairs_within(1e-3) == 1);
  }

  /// The rows with three versions, if the witness sides with one replica in most of the first
  /// `rows`, and no other two runs agree against the third. Chance would favour no pair of runs.
  [[nodiscard]] std::optional<LineVersions> unrepeated_rows(const LineVersions& versions,
                                                            std::size_t rows) const {
    LineVersions unrepeated;
    std::array<std::size_t, 2> votes{};
    for (std::size_t i = 0; i < rows; ++i) {
      const LineVersions row = row_of(versions, i);
      const bool repeats_subject = are_alike(row, subject, witness, 0);
      if (repeats_subject != are_alike(row, reference, witness, 0)) {
        ++votes[repeats_subject ? subject : reference];
      } else if (!repeats_subject) {
        if (are_alike(row, subject, reference, 0)) return std::nullopt;
        append(unrepeated, row);
      }
    }
    if (std::ranges::min(votes) != 0 || std::ranges::max(votes) <= unrepeated[witness].size())
      return std::nullopt;
    return unrepeated;
  }

  /// A number with two versions, on a line that the witness lacks, as after a deadline.
  [[nodiscard]] bool is_disputed(const LineVersions& versions) const {
    return versions[witness].empty() &&
           std::ranges::equal(versions[subject], versions[reference], [this](auto a, auto b) {
             const Fields from = context_.splitter.split(lines_[subject][a]);
             const Fields to = context_.splitter.split(lines_[reference][b]);
             return std::ranges::all_of(changes_between(from, to), [](const Change& change) {
               return change.is(Form::number);
             });
           });
  }

  /// Those at the same place go first. A coarse timing recurs, and dropping its copies from unlike
  /// places would pair lines that do not correspond.
  void drop_common(LineVersions& versions) const {
    if (versions[0].size() == versions[1].size() && versions[0].size() == versions[2].size()) {
      const LineVersions all = std::exchange(versions, {});
      for (std::size_t i = 0; i < all[0].size(); ++i) {
        const std::string_view first = lines_[0][all[0][i]];
        if (first == lines_[1][all[1][i]] && first == lines_[2][all[2][i]]) continue;
        for (std::size_t run = 0; run < all.size(); ++run) versions[run].push_back(all[run][i]);
      }
    }
    std::unordered_map<std::string_view, std::array<std::size_t, 3>> common;
    for (std::size_t run = 0; run < versions.size(); ++run) {
      for (const std::size_t line : versions[run]) ++common[lines_[run][line]][run];
    }
    for (auto& [line, counts] : common) counts.fill(std::ranges::min(counts));
    for (std::size_t run = 0; run < versions.size(); ++run) {
      for (const std::size_t line : std::exchange(versions[run], {})) {
        if (std::size_t& left = common.at(lines_[run][line])[run]; left != 0) {
          --left;
        } else {
          versions[run].push_back(line);
        }
      }
    }
  }

  /// By outline, without the lines that all texts have, and without rows that one replica has lost.
  [[nodiscard]] std::map<std::string, LineVersions> uncommon_lines() const {
    std::map<std::string, LineVersions> outlines;
    for (std::size_t run = 0; run < lines_.size(); ++run) {
      for (std::size_t line = 0; line < lines_[run].size(); ++line)
        outlines[outline_of(std::string(lines_[run][line]))][run].push_back(line);
    }
    for (auto& [outline, versions] : outlines) {
      const auto shorter = replica_with_fewer(versions);
      drop_common(versions);
      // It has lost the end of a table, so those rows stay compared.
      if (shorter && versions[*shorter].empty()) versions = {};
    }
    return outlines;
  }

  /// A few lines of one outline correspond by their order. Many are judged together, since some of
  /// them are equal by chance, unless the witness repeats a replica. So are those that no other
  /// text has, such as random names.
  [[nodiscard]] std::vector<LineVersions> corresponding_lines() const {
    constexpr std::size_t most_aligned = 4;
    std::vector<LineVersions> groups(1);
    for (auto& [outline, versions] : uncommon_lines()) {
      const auto [fewest, most] =
          std::minmax({versions[0].size(), versions[1].size(), versions[2].size()});
      const auto absent = std::ranges::count(versions, std::vector<std::size_t>());
      if (absent == 2 || (absent == 1 && !has_majority(versions) && !is_disputed(versions))) {
        append(groups[0], versions);
      } else if (fewest == most && most <= most_aligned) {
        for (std::size_t i = 0; i < most; ++i) groups.push_back(row_of(versions, i));
      } else if (!has_majority(versions)) {
        groups.push_back(unrepeated_rows(versions, fewest).value_or(std::move(versions)));
      }
    }
    return groups;
  }

  const Context& context_;
  const UserTolerance& tolerance_;
  std::span<ExcusedText> texts_;
  std::array<std::vector<std::string_view>, 3> lines_;
};

}  // namespace

void remove_varying_lines(const Context& context, const UserTolerance& tolerance,
                          std::span<ExcusedText> texts) {
  VaryingLines(context, tolerance, texts).remove();
}

}  // namespace nexa::verify::judge
