#pragma once

#include <map>
#include <string>
#include <utility>

#include "base/yaml/codec.hpp"

namespace nexa::formats {

/// With the place of its tier's name.
template <class Value>
struct TierValue : base::Located<Value> {
  friend bool operator==(const TierValue& a, const TierValue& b) { return a.value == b.value; }
};

template <class Value>
using ByTier = std::map<std::string, TierValue<Value>>;

/// The caller checks the names.
template <class Value>
base::Codec<ByTier<Value>> by_tier(const base::Codec<Value>& value, const std::string& expected) {
  base::Codec<ByTier<Value>> codec;
  codec.shape.kind = base::ShapeKind::mapping;
  codec.shape.expected = expected;
  codec.shape.parts = {value.shape};
  codec.shape.open = true;
  codec.decode = [decode = value.decode, expected](const base::Cursor& at, ByTier<Value>& out) {
    if (at.node().kind != base::YamlKind::mapping) return at.mismatch(expected);
    for (const base::YamlEntry& entry : at.node().entries) {
      out[entry.key].place = at.entry(entry).key_place();
      decode(at.entry(entry), out[entry.key].value);
    }
  };
  codec.write = [value](const ByTier<Value>& values) {
    std::string text;
    for (const auto& [tier, one] : values)
      text += (text.empty() ? "" : ", ") + tier + ": " + base::written(value, one.value);
    return '{' + text + '}';
  };
  return codec;
}

}  // namespace nexa::formats
