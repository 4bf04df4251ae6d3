#include "verify/judge/alignment.hpp"

#include <algorithm>
#include <set>
#include <unordered_map>
#include <utility>

namespace nexa::verify::judge {
namespace {

using Pair = std::pair<std::size_t, std::size_t>;

/// The longest subsequence in which the second positions rise too.
std::vector<Pair> longest_rising(const std::vector<Pair>& pairs) {
  std::vector<std::size_t> ends;
  std::vector<std::size_t> previous;
  for (std::size_t i = 0; i < pairs.size(); ++i) {
    const auto place = std::partition_point(ends.begin(), ends.end(), [&](std::size_t end) {
      return pairs[end].second < pairs[i].second;
    });
    previous.push_back(place == ends.begin() ? no_partner : *(place - 1));
    (place == ends.end() ? ends.emplace_back() : *place) = i;
  }
  std::vector<Pair> rising;
  for (std::size_t i = ends.empty() ? no_partner : ends.back(); i != no_partner; i = previous[i])
    rising.push_back(pairs[i]);
  std::reverse(rising.begin(), rising.end());
  return rising;
}

/// Patience diff, with all shapes as anchors that both sides have equally often.
struct OrderedAlignment {
  std::span<const std::uint64_t> first;
  std::span<const std::uint64_t> second;
  Partners partners;

  [[nodiscard]] std::vector<Pair> anchors(Pair begin, Pair end, bool needs_equal_counts) const {
    std::unordered_map<std::uint64_t, std::pair<Partners, Partners>> places;
    for (std::size_t i = begin.first; i < end.first; ++i) places[first[i]].first.push_back(i);
    for (std::size_t i = begin.second; i < end.second; ++i) places[second[i]].second.push_back(i);
    std::vector<Pair> pairs;
    for (const auto& [shape, both] : places) {
      const auto& [left, right] = both;
      if (needs_equal_counts && left.size() != right.size()) continue;
      for (std::size_t i = 1; i <= std::min(left.size(), right.size()); ++i)
        pairs.emplace_back(left[left.size() - i], right[right.size() - i]);
    }
    std::sort(pairs.begin(), pairs.end());
    return longest_rising(pairs);
  }

  void align(Pair begin, Pair end, int depth) {
    constexpr int deepest = 8;
    const auto has_both = [&] { return begin.first < end.first && begin.second < end.second; };
    while (has_both() && first[end.first - 1] == second[end.second - 1])
      partners[--end.first] = --end.second;
    while (has_both() && first[begin.first] == second[begin.second])
      partners[begin.first++] = begin.second++;
    if (!has_both()) return;
    const bool has_one_length = end.first - begin.first == end.second - begin.second;
    std::vector<Pair> found = depth < deepest ? anchors(begin, end, true) : std::vector<Pair>();
    if (found.empty() && !has_one_length && depth < deepest) found = anchors(begin, end, false);
    for (const Pair& anchor : found) {
      align(begin, anchor, depth + 1);
      partners[anchor.first] = anchor.second;
      begin = {anchor.first + 1, anchor.second + 1};
    }
    if (!found.empty()) return align(begin, end, depth + 1);
    while (has_one_length && has_both()) partners[begin.first++] = begin.second++;
  }
};

std::vector<std::uint64_t> shapes_of(const Fields& fields) {
  std::vector<std::uint64_t> shapes;
  for (const Field& field : fields) shapes.push_back(field.shape());
  return shapes;
}

}  // namespace

Partners align_in_order(std::span<const std::uint64_t> first,
                        std::span<const std::uint64_t> second) {
  OrderedAlignment alignment{first, second, Partners(first.size(), no_partner)};
  alignment.align({0, 0}, {first.size(), second.size()}, 0);
  return std::move(alignment.partners);
}

void align_by_key(std::span<const std::uint64_t> first, std::span<const std::uint64_t> second,
                  Partners& partners) {
  std::set<std::pair<std::uint64_t, std::size_t>> open;
  for (std::size_t i = 0; i < second.size(); ++i) open.emplace(second[i], i);
  for (const std::size_t taken : partners) {
    if (taken != no_partner) open.erase({second[taken], taken});
  }
  std::size_t next = no_partner;
  for (std::size_t i = first.size(); i-- > 0;) {
    // It keeps the order where that is possible.
    for (const std::size_t limit : {next, no_partner}) {
      auto found = open.lower_bound({first[i], limit});
      if (partners[i] != no_partner || found == open.begin() || (--found)->first != first[i])
        continue;
      next = partners[i] = found->second;
      open.erase(found);
    }
  }
}

std::vector<Change> changes_between(const Fields& from, const Fields& to) {
  Partners partners = align_in_order(shapes_of(from), shapes_of(to));
  partners.push_back(to.size());
  std::vector<Change> changes;
  const auto add = [&](Pair begin, Pair end) {
    changes.push_back({begin.first, std::span(from).subspan(begin.first, end.first - begin.first),
                       std::span(to).subspan(begin.second, end.second - begin.second)});
  };
  Pair done{0, 0};
  for (std::size_t i = 0; i < partners.size(); ++i) {
    if (partners[i] == no_partner) continue;
    const Pair pair{i, partners[i]};
    if (pair != done) add(done, pair);
    done = {i + 1, partners[i] + 1};
    if (i < from.size() && from[i].text != to[pair.second].text) add(pair, done);
  }
  return changes;
}

}  // namespace nexa::verify::judge
