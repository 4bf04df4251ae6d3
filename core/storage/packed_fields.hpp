#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <memory>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/bytes/digest.hpp"
#include "core/containers/interval_set.hpp"
#include "core/containers/number_packer.hpp"
#include "core/containers/packed_table.hpp"
#include "core/containers/short_list.hpp"
#include "core/credits.hpp"
#include "core/ids.hpp"
#include "core/storage/members.hpp"
#include "core/time.hpp"

// The macros with which a module makes its types packable, inside `namespace nexa::core`.

/// Defines the codec of a record, after the lists of all types in it.
#define NEXA_PACKABLE(Type) template struct RecordCodec<Type>

namespace nexa::core {

template <class First, class Second>
struct Members<std::pair<First, Second>> {
  static void members(std::pair<First, Second>& pair, auto visitor) {
    visitor(pair.first, pair.second);
  }
};

/// Passes all numbers of a record through a `NumberPacker` or `NumberUnpacker`. The usual value of
/// a member is the one that it has after default construction.
template <class Coder>
class FieldWalker {
 public:
  explicit FieldWalker(Coder& coder) : coder_(coder) {}

  template <class T>
  void walk(T& it) {
    T usual{};
    field(it, usual);
  }

 private:
  __extension__ using Wide = unsigned __int128;

  template <class T>
  void field(T& it, T& usual) {
    if constexpr (std::is_enum_v<T> || std::is_integral_v<T>) {
      it = static_cast<T>(word(it, usual));
    } else if constexpr (requires { it.has_value(); }) {
      const bool has_value = coder_.flag(it.has_value());
      if (!has_value) return it.reset();
      if (!it.has_value()) it.emplace();
      walk(*it);
    } else {
      Members<T>::members(it, [&](auto&... own) {
        Members<T>::members(usual, [&](auto&... usual_ones) { (field(own, usual_ones), ...); });
      });
    }
  }
  void field(bool& it, bool& /*usual*/) { it = coder_.flag(it); }
  void field(double& it, double& /*usual*/) {
    it = std::bit_cast<double>(coder_.number(std::bit_cast<std::uint64_t>(it), 0));
  }
  void field(Wide& it, Wide& /*usual*/) {
    const std::uint64_t high = coder_.number(static_cast<std::uint64_t>(it >> 64U), 0);
    it = Wide{high} << 64U | coder_.number(static_cast<std::uint64_t>(it), 0);
  }
  void field(Duration& it, Duration& usual) { it = Duration{count(it.count(), usual.count())}; }
  void field(Time& it, Time& usual) {
    it = Time{Duration{count(it.time_since_epoch().count(), usual.time_since_epoch().count())}};
  }
  void field(Credits& it, Credits& /*usual*/) { it = Credits::from_micro(count(it.micro(), 0)); }
  void field(Digest& it, Digest& /*usual*/) {
    auto words = std::bit_cast<std::array<std::uint64_t, 4>>(it);
    for (std::uint64_t& one : words) one = coder_.number(one, 0);
    it = std::bit_cast<Digest>(words);
  }
  template <class Tag, class Rep>
  void field(Id<Tag, Rep>& it, Id<Tag, Rep>& usual) {
    field(it.value, usual.value);
  }
  template <class T>
  void field(std::unique_ptr<T>& it, std::unique_ptr<T>& /*usual*/) {
    if (!coder_.flag(it != nullptr)) return it.reset();
    if (it == nullptr) it = std::make_unique<T>();
    walk(*it);
  }
  template <class T>
  void field(std::vector<T>& it, std::vector<T>& /*usual*/) {
    const std::uint64_t size = coder_.number(it.size(), 0);
    if constexpr (Coder::is_reading) it.resize(size);
    for (T& item : it) walk(item);
  }
  template <class T, std::size_t few>
  void field(ShortList<T, few>& it, ShortList<T, few>& /*usual*/) {
    const std::uint64_t size = coder_.number(it.size(), 0);
    if (it.size() > size) it.clear();
    while (it.size() < size) it.grow();
    for (T& item : it) walk(item);
  }

  template <class T>
  std::uint64_t word(T value, T usual) {
    return coder_.number(static_cast<std::uint64_t>(value), static_cast<std::uint64_t>(usual));
  }
  std::int64_t count(std::int64_t value, std::int64_t usual) {
    return static_cast<std::int64_t>(word(value, usual));
  }

  Coder& coder_;
};

template <class Record>
[[gnu::flatten]] std::span<const std::uint8_t> RecordCodec<Record>::pack(
    Record& record, std::vector<std::uint8_t>& buffer) {
  NumberPacker packer(buffer);
  FieldWalker<NumberPacker>(packer).walk(record);
  return packer.finish();
}

template <class Record>
[[gnu::flatten]] void RecordCodec<Record>::unpack(const std::uint8_t* bytes, Record& record) {
  NumberUnpacker unpacker(bytes);
  FieldWalker<NumberUnpacker>(unpacker).walk(record);
}

}  // namespace nexa::core
