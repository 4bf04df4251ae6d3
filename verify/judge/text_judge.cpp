#include "verify/judge/text_judge.hpp"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "verify/judge/text_votes.hpp"

namespace nexa::verify::judge {
namespace {

/// By a hash of a line's shape and a field's place.
using Columns = std::unordered_set<std::uint64_t>;

class TextJudge {
 public:
  TextJudge(const Context& context, const TextRules& rules, std::span<const std::string> texts)
      : context_(context), rules_(rules) {
    for (const std::string& text : texts) texts_.emplace_back(text, context.splitter);
  }

  [[nodiscard]] TextJudgement judge(bool keeps_order) const {
    TextEvidence evidence(context_, texts_, rules_.file);
    std::vector<Partners> partners(texts_.size());
    bool has_failed = false;
    bool has_shifted = false;
    for (std::size_t run = 0; run < texts_.size(); ++run) {
      partners[run] = keeps_order || run == reference
                          ? align_in_order(texts_[reference].shapes, texts_[run].shapes)
                          : align_unordered(run, changed_columns(run), true);
      const Mode mode = context_.runs[run].mode;
      if (mode != Mode::shift && !is_distorted(mode)) continue;
      if (mode == Mode::shift && std::exchange(has_shifted, true)) {
        evidence.add_second_shift(run, partners[run]);
        continue;
      }
      // A run that has failed shows nothing, and the later ones need what the shifted one shows.
      has_failed = has_failed || texts_[run].lines.empty() ||
                   context_.runs[run].exit_status != context_.runs[reference].exit_status;
      if (!has_failed) evidence.add_experiment(run, partners[run]);
    }
    evidence.add_subject(partners[subject]);
    if (!keeps_order && rules_.is_shared)
      partners[subject] = align_unordered(subject, excusable_columns(evidence), false);
    TextJudgement judgement{{}, evidence.lessons()};
    for (std::size_t run = 0; run < texts_.size(); ++run)
      judgement.runs.push_back(excuse_text(context_, rules_, texts_, evidence, run, partners[run]));
    return judgement;
  }

  [[nodiscard]] TextJudgement with_votes(TextJudgement judgement) const {
    const auto is_listed = [](const ExcusedText& text) { return text.values.size() < most_values; };
    if (rules_.allows_rounding && judgement.runs[subject].differences != 0 &&
        std::ranges::all_of(judgement.runs, is_listed))
      judgement.votes = vote_on_text(context_, rules_, texts_, judgement.runs, judgement.lessons);
    return judgement;
  }

  /// A distorted run may differ in any way.
  [[nodiscard]] std::pair<std::uint64_t, std::uint64_t> differences_in(
      const TextJudgement& judgement) const {
    std::uint64_t all = 0;
    for (std::size_t run = 0; run < texts_.size(); ++run)
      all += is_distorted(context_.runs[run].mode) ? 0 : judgement.runs[run].differences;
    return {judgement.runs[subject].differences, all};
  }

 private:
  template <class Visit>
  void for_each_field(std::size_t run, Visit visit) const {
    Fields fields;
    for (std::size_t line = 0; line < texts_[run].lines.size(); ++line) {
      context_.splitter.split(texts_[run].lines[line], fields);
      for (std::size_t i = 0; i < fields.size(); ++i) {
        visit(line, hash_number(texts_[run].shapes[line], i),
              hash_number(hash_text(1, fields[i].text), 0));
      }
    }
  }

  /// Those in which the run has other values than the reference, whatever their order.
  [[nodiscard]] Columns changed_columns(std::size_t run) const {
    std::unordered_map<std::uint64_t, std::uint64_t> balances;
    for_each_field(run, [&](auto, auto column, auto value) { balances[column] += value; });
    for_each_field(reference, [&](auto, auto column, auto value) { balances[column] -= value; });
    Columns columns;
    for (const auto& [column, balance] : balances) {
      if (balance != 0) columns.insert(column);
    }
    return columns;
  }

  [[nodiscard]] Columns excusable_columns(const TextEvidence& evidence) const {
    const SplitText& first = texts_[reference];
    Columns columns;
    for (std::size_t line = 0; line < first.lines.size(); ++line) {
      const Fields fields = context_.splitter.split(first.lines[line]);
      const LineEvidence known = evidence.of_line(line, fields);
      for (std::size_t i = 0; i < fields.size(); ++i) {
        if (known[i].lesson.cause != Cause::none || fields[i].form == Form::host ||
            context_.dates.is_own_time(fields[i], context_.runs[reference]))
          columns.insert(hash_number(first.shapes[line], i));
      }
    }
    return columns;
  }

  /// Pairs equal lines, then those that differ only in `ignored`, and then any of one shape.
  [[nodiscard]] Partners align_unordered(std::size_t run, const Columns& ignored,
                                         bool pairs_shapes) const {
    const std::vector<std::uint64_t>& first = texts_[reference].shapes;
    const std::vector<std::uint64_t>& own = texts_[run].shapes;
    const auto keys_of = [&](std::size_t one, const Columns& without) {
      std::vector<std::uint64_t> keys = one == reference ? first : own;
      for_each_field(one, [&](auto line, auto column, auto value) {
        if (!without.contains(column)) keys[line] = hash_number(keys[line], value);
      });
      return keys;
    };
    Partners partners(texts_[reference].lines.size(), no_partner);
    for (const Columns& without : {Columns(), ignored})
      align_by_key(keys_of(reference, without), keys_of(run, without), partners);
    if (pairs_shapes) align_by_key(first, own, partners);
    return partners;
  }

  const Context& context_;
  const TextRules& rules_;
  std::vector<SplitText> texts_;
};

}  // namespace

TextJudgement judge_text(const Context& context, const TextRules& rules,
                         std::span<const std::string> texts) {
  const TextJudge judge(context, rules, texts);
  TextJudgement ordered = judge.judge(true);
  // A serial program sorts only short tables by their timings.
  constexpr std::size_t longest_sorted = std::size_t{1} << 20;
  if (judge.differences_in(ordered).second == 0 ||
      (!rules.has_any_order && !rules.is_shared && texts[reference].size() > longest_sorted))
    return judge.with_votes(std::move(ordered));
  TextJudgement unordered = judge.judge(false);
  const bool is_better = judge.differences_in(unordered) <= judge.differences_in(ordered) &&
                         (rules.has_any_order || unordered.runs[subject].differences == 0);
  return judge.with_votes(std::move(is_better ? unordered : ordered));
}

}  // namespace nexa::verify::judge
