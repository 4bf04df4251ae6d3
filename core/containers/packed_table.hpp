#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/containers/byte_arena.hpp"
#include "core/containers/chunks.hpp"
#include "core/containers/id_table.hpp"
#include "core/containers/prefetch.hpp"

namespace nexa::core {

/// Converts a record to bytes and back. `NEXA_PACKABLE` defines it for a type, whose header
/// declares it as an `extern template`.
template <class Record>
struct RecordCodec {
  /// The result lies in `buffer`. The record keeps its value.
  static std::span<const std::uint8_t> pack(Record& record, std::vector<std::uint8_t>& buffer);
  static void unpack(const std::uint8_t* bytes, Record& record);
};

/// Tables with at most this many records pack none by themselves.
inline constexpr std::size_t default_packing_threshold = 32'768;

/// Records by dense ID. A large table keeps only the recently opened records as objects, and packs
/// the others into about a tenth of their size. Apart from time and memory, this has no effect.
///
/// A reference to a record stays valid until the next `trim` or `pack`, even after `erase`.
template <class Record>
class PackedTable {
 public:
  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] std::size_t unpacked() const { return unpacked_; }
  [[nodiscard]] bool contains(std::uint32_t id) const { return places_.find(id) != no_slot; }
  /// Ascending.
  [[nodiscard]] std::vector<std::uint32_t> ids() const { return places_.ids(); }
  void set_packing_threshold(std::size_t records) { threshold_ = records; }

  /// Null for an unknown ID.
  [[nodiscard]] Record* find(std::uint32_t id) {
    const std::uint32_t place = places_.find(id);
    if (place == no_slot) return nullptr;
    return is_open(place) ? &open_[place - first_open].record : &unpack(id, place);
  }
  [[nodiscard]] Record& at(std::uint32_t id) {
    Record* const record = find(id);
    NEXA_ASSERT(record != nullptr, "the record exists");
    return *record;
  }
  /// Like `find`, but a packed record stays packed. The result is then a copy, which is valid until
  /// the next `peek`.
  [[nodiscard]] Record* peek(std::uint32_t id) {
    const std::uint32_t place = places_.find(id);
    if (place == no_slot) return nullptr;
    if (is_open(place)) return &open_[place - first_open].record;
    RecordCodec<Record>::unpack(bytes_[place], peeked_);
    return &peeked_;
  }

  /// The ID must be new.
  Record& add(std::uint32_t id, Record record = {}) { return recycle(id) = std::move(record); }
  /// Like `add`, but returns a used object, whose memory the caller can keep while resetting it.
  Record& recycle(std::uint32_t id) {
    const std::uint32_t slot = take_slot(id);
    places_.put(id, first_open + slot);
    ++size_;
    return open_[slot].record;
  }
  /// The ID must be known.
  void erase(std::uint32_t id) {
    const std::uint32_t place = places_.find(id);
    if (is_open(place)) {
      open_[place - first_open].is_used = false;
      erased_.push_back(place - first_open);
      --unpacked_;
    } else {
      bytes_.remove(place);
    }
    places_.erase(id);
    --size_;
  }

  /// Packs the record now, if there is one.
  void pack(std::uint32_t id) {
    const std::uint32_t place = places_.find(id);
    if (place != no_slot && is_open(place)) pack_slot(place - first_open);
  }
  /// Above the threshold, packs records in about the order of opening until few are left.
  void trim() {
    free_.insert(free_.end(), erased_.begin(), erased_.end());
    erased_.clear();
    if (size_ <= threshold_) return;
    const bool has_grown = open_.size() > threshold_ / 2;
    const std::size_t kept = has_grown ? 0 : std::min(threshold_ / 8, most_kept);
    for (std::uint32_t left = open_.size(); left > 0 && unpacked_ > kept; --left) {
      if (++hand_ >= open_.size()) hand_ = 0;
      if (open_[hand_].is_used) pack_slot(hand_);
    }
    if (has_grown && unpacked_ == 0) {
      open_ = {};
      free_.clear();
    }
  }
  /// For `Prefetch::parts`, returns the record unless it is packed: the caller knows its parts.
  [[nodiscard]] const Record* prefetch(std::uint32_t id, Prefetch what) const {
    const std::uint32_t place = places_.find(id);
    if (place == no_slot) return nullptr;
    if (what == Prefetch::parts && is_open(place)) return &open_[place - first_open].record;
    is_open(place)
        ? prefetch_object(open_[place - first_open].record)
        : prefetch_bytes(bytes_[place], what == Prefetch::record ? 1 : bytes_.room_of(place));
    return nullptr;
  }

 private:
  struct Slot {
    Record record;
    std::uint32_t id = 0;
    bool is_used = false;
  };

  /// So few records stay in the cache, where packing them and reusing their slots is cheap.
  static constexpr std::size_t most_kept = 128;
  /// A place is a handle of `bytes_`, or this plus an index of `open_`.
  static constexpr std::uint32_t first_open = ByteArena::handle_limit;
  static bool is_open(std::uint32_t place) { return place >= first_open; }

  std::uint32_t take_slot(std::uint32_t id) {
    std::uint32_t slot = open_.size();
    if (free_.empty()) {
      open_.grow();
    } else {
      slot = free_.back();
      free_.pop_back();
    }
    open_[slot].id = id;
    open_[slot].is_used = true;
    ++unpacked_;
    return slot;
  }
  Record& unpack(std::uint32_t id, ByteArena::Handle handle) {
    const std::uint32_t slot = take_slot(id);
    RecordCodec<Record>::unpack(bytes_[handle], open_[slot].record);
    bytes_.remove(handle);
    places_.replace(id, first_open + slot);
    return open_[slot].record;
  }
  void pack_slot(std::uint32_t slot) {
    Slot& open = open_[slot];
    const auto handle = bytes_.add(RecordCodec<Record>::pack(open.record, buffer_));
    if (!handle) return;
    places_.replace(open.id, *handle);
    open.is_used = false;
    --unpacked_;
    free_.push_back(slot);
  }

  IdTable places_;
  Chunks<Slot, 64> open_;
  ByteArena bytes_;
  std::vector<std::uint32_t> free_;
  std::vector<std::uint32_t> erased_;  ///< slots that become free at the next `trim`
  std::vector<std::uint8_t> buffer_;
  Record peeked_;
  std::size_t size_ = 0;
  std::size_t unpacked_ = 0;
  std::size_t threshold_ = default_packing_threshold;
  std::uint32_t hand_ = 0;  ///< the slot that `trim` looked at last
};

}  // namespace nexa::core
