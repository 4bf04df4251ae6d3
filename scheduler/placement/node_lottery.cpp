#include "scheduler/placement/node_lottery.hpp"

#include <bit>

namespace nexa::scheduler {

std::uint64_t NodeLottery::few() const {
  return std::uint64_t{1} << (std::bit_width(owners_.size()) / 2);
}

void NodeLotteries::add_to(OwnedNode node, std::size_t first, std::size_t last) {
  for (std::size_t i = first; i <= last && i < lotteries_.size(); ++i) lotteries_[i].add(node);
}

void NodeLotteries::remove(OwnedNode node) {
  for (NodeLottery& lottery : lotteries_) lottery.remove(node);
}

void NodeLotteries::change_bucket(OwnedNode node, std::uint8_t before, std::uint8_t after) {
  add_to(node, before + 1U, after);
  for (std::size_t i = after + 1U; i <= before && i < lotteries_.size(); ++i) {
    lotteries_[i].remove(node);
  }
}

}  // namespace nexa::scheduler
