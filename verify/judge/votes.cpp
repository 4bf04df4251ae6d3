#include "verify/judge/votes.hpp"

#include <algorithm>

namespace nexa::verify::judge {
namespace {

/// A node may repeat its own fault. A name that the voter has too is that of a shared machine.
bool shares_node(std::span<const Run> runs, std::size_t run, std::size_t other) {
  return std::ranges::any_of(runs[run].hosts, [&](const std::string& host) {
    return std::ranges::contains(runs[other].hosts, host) &&
           !std::ranges::contains(runs[voter].hosts, host);
  });
}

}  // namespace

void Votes::note_side(std::size_t run, Side side) {
  if (side != Side::of_subject) against_subject |= std::uint64_t{1} << run;
  if (side != Side::of_reference) against_reference |= std::uint64_t{1} << run;
}

void Votes::add(const Votes& other) {
  disputed.append_range(other.disputed);
  refuted.append_range(other.refuted);
  unverified.append_range(other.unverified);
  is_open = is_open || other.is_open;
  has_result = has_result || other.has_result;
  weight |= other.weight;
  against_subject |= other.against_subject;
  against_reference |= other.against_reference;
}

Side majority_of(std::span<const Side> sides, const Context& context) {
  const Side side = sides[voter];
  if (side > Side::of_subject || context.has_failed_experiment()) return Side::neither;
  const std::size_t loser = side == Side::of_subject ? reference : subject;
  for (std::size_t run = voter + 1; run < sides.size(); ++run) {
    if (context.is_witness(run) && sides[run] != side && sides[run] != Side::unknown &&
        !shares_node(context.runs, run, loser))
      return Side::neither;
  }
  return side;
}

Votes vote_on_whole(std::span<const Side> sides, const Excuse& row, Remainder weight,
                    const Context& context, std::uint64_t key, Lessons& lessons) {
  Votes votes;
  const bool has_voter = sides.size() > voter;
  const Side majority = has_voter ? majority_of(sides, context) : Side::neither;
  if (has_voter ? majority == Side::neither : key != 0 && context.remembered.contains(key)) {
    Excuse& listed = votes.unverified.emplace_back(row);
    listed.cause = Cause::varies;
    listed.is_remembered = !has_voter;
    if (has_voter && key != 0 && !context.has_failed_experiment()) lessons[key] = {Cause::varies};
    return votes;
  }
  votes.weight = weight;
  votes.is_open = !has_voter;
  votes.has_result = has_voter;
  if (has_voter) (majority == Side::of_subject ? votes.refuted : votes.disputed).push_back(row);
  for (std::size_t run = 0; run < sides.size(); ++run) votes.note_side(run, sides[run]);
  return votes;
}

}  // namespace nexa::verify::judge
