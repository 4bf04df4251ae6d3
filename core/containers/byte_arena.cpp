#include "core/containers/byte_arena.hpp"

#include <cstring>

#include "core/containers/prefetch.hpp"

namespace nexa::core {

std::optional<ByteArena::Handle> ByteArena::allocate(std::uint32_t units) {
  if (units < first_free_.size() && first_free_[units] != handle_limit) {
    const Handle handle = first_free_[units];
    std::memcpy(&first_free_[units], address_of(handle), sizeof(Handle));
    if (first_free_[units] != handle_limit)
      prefetch_bytes(address_of(first_free_[units]), units * unit_bytes);
    return handle;
  }
  if (used_units_ + units > chunk_units) {
    if (chunks_.size() == handle_limit / chunk_units) return std::nullopt;
    // One more unit, because `NumberUnpacker` loads whole words.
    chunks_.push_back(
        std::make_unique_for_overwrite<std::uint8_t[]>((chunk_units + 1) * unit_bytes));
    used_units_ = 0;
  }
  const auto handle = static_cast<Handle>((chunks_.size() - 1) * chunk_units + used_units_);
  used_units_ += units;
  return handle;
}

std::optional<ByteArena::Handle> ByteArena::add(std::span<const std::uint8_t> bytes) {
  const std::size_t needed = (sizeof(UnitCount) + bytes.size() + unit_bytes - 1) / unit_bytes;
  if (needed > chunk_units) return std::nullopt;
  const auto units = static_cast<UnitCount>(needed);
  const std::optional<Handle> handle = allocate(units);
  if (!handle) return std::nullopt;
  std::uint8_t* const address = address_of(*handle);
  std::memcpy(address, &units, sizeof units);
  std::memcpy(address + sizeof units, bytes.data(), bytes.size());
  return handle;
}

std::size_t ByteArena::room_of(Handle handle) const {
  UnitCount units = 0;
  std::memcpy(&units, address_of(handle), sizeof units);
  return units * unit_bytes - sizeof units;
}

void ByteArena::remove(Handle handle) {
  UnitCount units = 0;
  std::memcpy(&units, address_of(handle), sizeof units);
  if (units >= first_free_.size()) first_free_.resize(units + std::size_t{1}, handle_limit);
  std::memcpy(address_of(handle), &first_free_[units], sizeof(Handle));
  first_free_[units] = handle;
}

}  // namespace nexa::core
