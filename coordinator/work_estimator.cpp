#include "coordinator/work_estimator.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <chrono>

#include "core/containers/short_list.hpp"

namespace nexa::coordinator {
namespace {

constexpr std::int64_t whole_ppm = 1'000'000;
constexpr std::int64_t full_weight = 1024;
/// A node whose claims are this far from those of steady nodes has half of the weight.
constexpr std::int64_t tolerated_spread = 50'000;
constexpr std::uint32_t unknown_spread = 100'000;
constexpr std::int64_t spread_memory = 32;
constexpr std::int64_t drawn_memory = 16;
constexpr std::size_t most_speed_samples = 9;
/// A median needs so many samples, and only so many owners can make a node look fast. A reference
/// node counts for all of them.
constexpr std::ptrdiff_t speed_quorum = 3;
constexpr std::size_t listed_corrections = 20;
/// Keeps all sums far from an overflow.
constexpr core::Duration largest_amount{std::int64_t{1} << 56};

std::uint32_t width_of(const Timing& replica) {
  return static_cast<std::uint32_t>(std::bit_width(replica.cores - 1));
}

core::Duration times(core::Duration time, std::int64_t numerator, std::int64_t denominator) {
  const core::Duration size{scaled(std::chrono::abs(time).count(), numerator, denominator)};
  return std::min(size, largest_amount) * (time < core::Duration{} ? -1 : 1);
}

void add_to(core::Duration& sum, core::Duration more) {
  sum = std::clamp(sum + more, -64 * largest_amount, 64 * largest_amount);
}

/// Whether a record's speed is on the scale of the reference nodes. Peers show only ratios.
bool is_calibrated(const auto* record) {
  return record != nullptr &&
         std::ranges::any_of(record->samples, [](const auto& one) { return one.is_reference; });
}

core::ShortList<OwnerCores, 8> owners_of(const Timing& replica) {
  core::ShortList<OwnerCores, 8> owners;
  if (replica.owners.empty()) owners.push_back({replica.owner, replica.cores});
  for (const OwnerCores& share : replica.owners) owners.push_back(share);
  return owners;
}

/// Samples of peers never displace those of reference nodes.
template <class Sample>
void add_speed_sample(std::vector<Sample>& samples, const Sample& sample) {
  const auto is_alike = [&](const Sample& one) {
    return one.is_reference == sample.is_reference &&
           (one.is_reference || one.partner == sample.partner);
  };
  const auto alike = std::ranges::count_if(samples, is_alike);
  if (alike == 0 && sample.is_reference) samples.clear();
  if (alike == speed_quorum) samples.erase(std::ranges::find_if(samples, is_alike));
  if (samples.size() == most_speed_samples)
    samples.erase(std::ranges::find(samples, false, &Sample::is_reference));
  samples.reserve(most_speed_samples);
  samples.push_back(sample);
}

}  // namespace

const WorkEstimator::Record* WorkEstimator::find(const Timing& replica) const {
  if (replica.is_reference || replica.is_on_several_nodes() || replica.node.value >= nodes_.size())
    return nullptr;
  const std::vector<Record>& records = nodes_[replica.node.value];
  const auto found = std::ranges::find(records, width_of(replica), &Record::width);
  return found == records.end() ? nullptr : &*found;
}

WorkEstimator::Record& WorkEstimator::record_of(const Timing& replica) {
  if (replica.node.value >= nodes_.size()) nodes_.resize(replica.node.value + std::size_t{1});
  std::vector<Record>& records = nodes_[replica.node.value];
  const std::uint32_t width = width_of(replica);
  const auto place = std::ranges::lower_bound(records, width, {}, &Record::width);
  if (place != records.end() && place->width == width) return *place;
  return *records.insert(place,
                         {.width = width, .spread_ppm = unknown_spread, .evidence = full_weight});
}

const PayAccount* WorkEstimator::account_of(core::OwnerId owner) const {
  const auto found = accounts_.find(owner);
  return found == accounts_.end() ? nullptr : &found->second;
}

std::optional<std::int64_t> WorkEstimator::speed_ppm(core::NodeId node) const {
  if (node.value >= nodes_.size()) return std::nullopt;
  for (const Record& record : nodes_[node.value]) {
    if (record.median_speed != 0) return record.median_speed;
  }
  return std::nullopt;
}

core::Duration WorkEstimator::claim_of(const Timing& replica) const {
  if (replica.is_reference) return at_speed(replica.elapsed, replica.declared_speed());
  if (replica.is_on_several_nodes()) return at_speed(replica.elapsed, replica.slowest_speed_ppm);
  const Record* const record = find(replica);
  if (record != nullptr && record->median_speed != 0)
    return at_speed(replica.elapsed, record->median_speed);
  const auto speed = speed_ppm(replica.node);
  return at_speed(replica.elapsed, speed ? *speed : unmeasured_speed(replica));
}

/// A new name must not clear a low speed, or two slow newcomers would confirm each other's claims.
std::int64_t WorkEstimator::unmeasured_speed(const Timing& replica) const {
  const auto found = newcomers_.find(replica.owner);
  if (found == newcomers_.end()) return replica.declared_speed();
  const Newcomers& earlier = found->second;
  const bool has_others = earlier.are_several || earlier.first != replica.node;
  if (!has_others || earlier.shown >= earlier.declared) return replica.declared_speed();
  return std::max<std::int64_t>(
      1, scaled(replica.declared_speed(), earlier.shown.count(), earlier.declared.count()));
}

void WorkEstimator::note_newcomer(const Timing& own, const Witness& witness) {
  const Timing& partner = *witness.replica;
  if (speed_ppm(own.node) || !(partner.is_reference || speed_ppm(partner.node))) return;
  Newcomers& sums = newcomers_.try_emplace(own.owner, Newcomers{own.node}).first->second;
  sums.are_several = sums.are_several || sums.first != own.node;
  add_to(sums.shown, std::min(witness.work, largest_amount) - sums.shown / drawn_memory);
  add_to(sums.declared, std::min(at_speed(own.elapsed, own.declared_speed()), largest_amount) -
                            sums.declared / drawn_memory);
}

core::Duration WorkEstimator::bound_by(const Timing& replica) const {
  const Record* const record = find(replica);
  const std::int64_t top = record == nullptr ? 0 : record->top_speed;
  return std::max(claim_of(replica),
                  at_speed(replica.elapsed, std::max(top, replica.declared_speed())));
}

/// By inverse variance.
std::int64_t WorkEstimator::weight_of(const Timing& replica) const {
  if (replica.is_reference) return full_weight;
  const Record* const record = find(replica);
  const std::int64_t spread = record == nullptr ? unknown_spread : record->spread_ppm;
  constexpr std::int64_t floor = tolerated_spread * tolerated_spread;
  return 1 + (full_weight - 1) * floor / (floor + spread * spread);
}

core::Duration WorkEstimator::agreed_work_of(std::span<const Timing> replicas) const {
  std::int64_t heaviest = 0;
  core::Duration work{};
  for (const Timing& replica : replicas) {
    heaviest = std::max(heaviest, weight_of(replica));
    work = std::max(work, claim_of(replica));
  }
  // A replica can be delayed but not hastened, so the lowest claim is right, unless its node is
  // usually slower than it was here. One partner alone cannot show that a node is steady.
  for (const Timing& replica : replicas) {
    const Record* const record = find(replica);
    const bool is_steady = record != nullptr &&
                           (std::ssize(record->samples) > speed_quorum || is_calibrated(record)) &&
                           3 * weight_of(replica) >= heaviest;
    // Of several nodes, one is often slower than usual, and all are seldom faster.
    const bool is_believed = is_steady || replica.is_on_several_nodes();
    work = std::min(work, is_believed ? claim_of(replica) : bound_by(replica));
  }
  return work;
}

core::Duration WorkEstimator::unchecked_work_of(const Timing& replica) const {
  const Record* const record = find(replica);
  if (record == nullptr || record->elapsed == core::Duration{}) return claim_of(replica);
  return at_speed(replica.elapsed, speed_of(record->shown, record->elapsed));
}

core::Duration WorkEstimator::pay_unchecked(const Timing& replica) {
  const core::Duration work = unchecked_work_of(replica);
  if (replica.is_reference) return work;
  // The owners of a replica are paid alike per core, so it settles the median of what they owe.
  const auto owners = owners_of(replica);
  core::ShortList<core::Duration, 8> owed;
  for (const OwnerCores& share : owners)
    owed.push_back(accounts_[share.owner].overpaid / share.cores);
  std::sort(owed.begin(), owed.end());
  const core::Duration median =
      std::clamp(core::Duration{}, owed[(owed.size() - 1) / 2], owed[owed.size() / 2]);
  const core::Duration settled = std::clamp(median, -work / 2, work / 2);
  for (const OwnerCores& share : owners) {
    PayAccount& account = accounts_[share.owner];
    add_to(account.overpaid, times(-settled, share.cores, 1));
    add_to(settled < core::Duration{} ? account.added : account.deducted,
           times(std::chrono::abs(settled), share.cores, 1));
    add_to(account.unchecked, times(work, share.cores, 1));
  }
  return work - settled;
}

bool WorkEstimator::is_unusual(std::uint64_t family, const Timing& replica) const {
  return !replica.is_reference && exceeds_family(families_, family, unchecked_work_of(replica));
}

bool WorkEstimator::requests_measurement(std::span<const Timing> replicas) {
  for (const Timing& replica : replicas) {
    if (replica.cores == 1 || replica.is_reference || replica.is_on_several_nodes()) return false;
    const Record& record = record_of(replica);
    const bool has_shown_its_cores =
        3 * std::int64_t{record.median_speed} > 2 * speed_ppm(replica.node).value_or(0);
    const bool has_had_its_checks = record.checks_requested >= speed_quorum &&
                                    record.time_requested >= speed_quorum * least_measured_time;
    if (has_shown_its_cores || has_had_its_checks) return false;
  }
  for (const Timing& replica : replicas) {
    Record& record = record_of(replica);
    ++record.checks_requested;
    record.time_requested += replica.elapsed;
  }
  return true;
}

WorkEstimator::Witness WorkEstimator::witness_for(const Timing& own,
                                                  std::span<const Timing> replicas) const {
  Witness best;
  for (const Timing& other : replicas) {
    if (other.node == own.node) continue;
    const std::int64_t weight = weight_of(other);
    if (weight > best.weight || other.is_reference) best = {&other, claim_of(other), weight};
  }
  return best;
}

void WorkEstimator::compare(std::uint64_t family, std::span<const Timing> replicas) {
  const core::Duration agreed = std::min(agreed_work_of(replicas), largest_amount);
  core::ShortList<Witness, 4> witnesses;
  for (const Timing& own : replicas) witnesses.push_back(witness_for(own, replicas));
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    const Timing& own = replicas[i];
    Witness witness = witnesses[i];
    if (own.is_reference || witness.replica == nullptr) continue;
    const bool has_scale = is_calibrated(find(own));
    const bool gets_scale = witness.replica->is_reference || is_calibrated(find(*witness.replica));
    const bool knows_better = has_scale && !gets_scale;
    // The time of several nodes says nothing about one of them.
    const bool is_one_node = !own.is_on_several_nodes();
    if (is_one_node && has_scale == gets_scale) note_spread(own, witness);
    if (knows_better) witness.weight = 1 + witness.weight / 4;
    if (own.check_ppm < whole_ppm) {
      // A check can be delayed without risk, for example for an accomplice.
      const bool is_late =
          !witness.replica->is_reference &&
          (witness.replica->is_on_several_nodes() || witness.work > agreed * 3 / 2);
      note_drawn(own, {witness.replica, is_late ? agreed : std::max(agreed, witness.work),
                       witness.weight});
    }
    if (is_one_node) note_newcomer(own, witness);
    if (is_one_node && !own.was_unusual && !knows_better) note_speed(own, witness);
  }
  note_family(families_, family, agreed);
}

/// The node does not choose its witness, so weights with a mean of 1 add no bias.
void WorkEstimator::note_drawn(const Timing& own, const Witness& witness) {
  constexpr std::int64_t remembered_witnesses = 512;
  witness_weights_ += witness.weight;
  if (++witnesses_ == remembered_witnesses) {
    witnesses_ /= 2;
    witness_weights_ /= 2;
  }
  const core::Duration claim = unchecked_work_of(own);
  const auto fade_in = [&](core::Duration& sum, core::Duration more) {
    sum += times(more - sum / drawn_memory, witness.weight, full_weight);
  };
  if (!own.is_on_several_nodes()) {
    Record& record = record_of(own);
    fade_in(record.shown, witness.work);
    fade_in(record.elapsed, own.elapsed);
  }
  for (const OwnerCores& share : owners_of(own)) correct(share, own, claim, witness);
}

void WorkEstimator::correct(const OwnerCores& share, const Timing& own, core::Duration claim,
                            const Witness& witness) {
  const auto found = accounts_.find(share.owner);
  if (found == accounts_.end()) return;
  PayAccount& account = found->second;
  const core::Duration error =
      times(claim - witness.work, share.cores * witness.weight * witnesses_, witness_weights_);
  const core::Duration amount = std::clamp(times(error, whole_ppm - own.check_ppm, own.check_ppm),
                                           -account.unchecked, account.unchecked);
  add_to(account.overpaid, amount);
  if (std::chrono::abs(claim - witness.work) <= std::max(witness.work / 50, core::seconds(1) / 5))
    return;
  if (account.corrections.size() == listed_corrections)
    account.corrections.erase(account.corrections.begin());
  account.corrections.push_back({own.job, own.node, claim, witness.work, amount});
}

/// An uneven witness says little about which of the two has deviated.
void WorkEstimator::note_spread(const Timing& own, const Witness& witness) {
  const core::Duration claim = claim_of(own);
  const std::int64_t distance =
      std::min(whole_ppm, scaled(std::chrono::abs(claim - witness.work).count(), whole_ppm,
                                 std::min(claim, witness.work).count() + 1));
  Record& record = record_of(own);
  if (record.median_speed == 0) return;
  const std::int64_t evidence =
      std::min(record.evidence + witness.weight, spread_memory * full_weight);
  record.evidence = static_cast<std::uint32_t>(evidence);
  record.spread_ppm = static_cast<std::uint32_t>(
      record.spread_ppm + (distance - record.spread_ppm) * witness.weight / evidence);
}

void WorkEstimator::note_speed(const Timing& own, const Witness& witness) {
  const Timing& partner = *witness.replica;
  // Without reference nodes, only this pull towards the declared speeds keeps all from drifting.
  const core::Duration work =
      is_calibrated(find(partner))
          ? witness.work
          : std::clamp(at_speed(partner.elapsed, partner.declared_speed()),
                       times(witness.work, 99, 100), times(witness.work, 101, 100));
  Record& record = record_of(own);
  std::vector<Sample>& samples = record.samples;
  add_speed_sample(samples, {partner.owner, static_cast<std::uint32_t>(speed_of(work, own.elapsed)),
                             partner.is_reference});

  std::array<std::uint32_t, most_speed_samples * speed_quorum> speeds{};
  std::uint32_t* end = speeds.data();
  std::ptrdiff_t owners = 0;
  for (const Sample& sample : samples) {
    const std::ptrdiff_t votes = sample.is_reference ? speed_quorum : 1;
    end = std::fill_n(end, votes, sample.speed_ppm);
    if (sample.is_reference ||
        &*std::ranges::find(samples, sample.partner, &Sample::partner) == &sample)
      owners += votes;
  }
  if (end - speeds.data() < speed_quorum) return;
  std::uint32_t* const middle = speeds.data() + (end - speeds.data() - 1) / 2;
  std::nth_element(speeds.data(), middle, end);
  std::int64_t limit = owners < speed_quorum ? own.declared_speed() : UINT32_MAX;
  // Peers that all lack the cores for this width would make a node that has them look fast.
  const Record& narrowest = nodes_[own.node.value].front();
  if (!is_calibrated(&record) && is_calibrated(&narrowest))
    limit = std::min<std::int64_t>(limit, narrowest.median_speed);
  const auto most = static_cast<std::uint32_t>(std::min<std::int64_t>(limit, UINT32_MAX));
  record.median_speed = std::min(*middle, most);
  record.top_speed = std::min(*std::max_element(middle, end), most);
}

}  // namespace nexa::coordinator
