#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace nexa::core {

/// Stores short byte strings behind 31-bit handles, at an overhead of about six bytes each. Freed
/// room is reused for strings of the same size, rounded up to eight bytes.
class ByteArena {
 public:
  using Handle = std::uint32_t;
  static constexpr Handle handle_limit = Handle{1} << 31U;

  /// Nothing if the string is longer than about 64 KiB, or the arena has reached 16 GiB.
  [[nodiscard]] std::optional<Handle> add(std::span<const std::uint8_t> bytes);
  void remove(Handle handle);
  [[nodiscard]] const std::uint8_t* operator[](Handle handle) const {
    return address_of(handle) + sizeof(UnitCount);
  }
  /// At least the size of the string.
  [[nodiscard]] std::size_t room_of(Handle handle) const;

 private:
  using UnitCount = std::uint16_t;  ///< stored in front of each string
  static constexpr std::size_t unit_bytes = 8;
  static constexpr std::uint32_t chunk_units = 8192;

  [[nodiscard]] std::uint8_t* address_of(Handle handle) const {
    return chunks_[handle / chunk_units].get() + handle % chunk_units * unit_bytes;
  }
  [[nodiscard]] std::optional<Handle> allocate(std::uint32_t units);

  std::vector<std::unique_ptr<std::uint8_t[]>> chunks_;
  std::uint32_t used_units_ = chunk_units;  ///< of the last chunk
  std::vector<Handle> first_free_;          ///< by size in units; each links to the next
};

}  // namespace nexa::core
