#pragma once

#include <cstdint>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/text/values.hpp"
#include "base/yaml/table.hpp"
#include "formats/job/values.hpp"

namespace nexa::formats::job {

/// A codec that also writes its value in the canonical JSON form of a job.
template <class V>
struct KeyCodec : base::Codec<V> {
  using Write = std::function<nlohmann::ordered_json(const V&)>;

  KeyCodec(base::Codec<V> codec, Write writer)
      : base::Codec<V>(std::move(codec)), json(std::move(writer)) {}

  /// For scalars, and for lists and mappings of texts.
  KeyCodec(base::Codec<V> codec)  // NOLINT(google-explicit-constructor)
      : base::Codec<V>(std::move(codec)) {
    if constexpr (std::is_same_v<V, TextMap>) {
      json = [](const V& map) { return nlohmann::ordered_json::object_t(map.begin(), map.end()); };
    } else if constexpr (std::is_same_v<V, bool> || std::is_same_v<V, std::uint32_t> ||
                         std::is_same_v<V, std::string> ||
                         std::is_same_v<V, std::vector<std::string>>) {
      json = [](const V& value) { return nlohmann::ordered_json(value); };
    } else if constexpr (std::is_same_v<V, core::Credits>) {
      json = [](const V& value) { return base::to_text(value); };
    } else {
      json = this->print;
    }
  }

  Write json;
  std::vector<std::string> scheduling_keys{};  ///< of a mapping
};

template <class V>
KeyCodec<std::vector<V>> key_list(const KeyCodec<V>& item, const std::string& expected,
                                  base::Range<std::size_t> size) {
  const base::Codec<V>& codec = item;
  return {base::list_of<V>(codec, expected, size), [write = item.json](const std::vector<V>& all) {
            auto list = nlohmann::ordered_json::array();
            for (const V& value : all) list.push_back(write(value));
            return list;
          }};
}

namespace key {
/// A file must have the key.
inline constexpr unsigned required = 1;
/// The canonical form has the key even with its default. Stored jobs lack a new key, so a new key
/// must not have this.
inline constexpr unsigned always = 2;
/// The key decides where, when or for how much a job runs, so a finished job outlasts its change.
inline constexpr unsigned scheduling = 4;
}  // namespace key

/// The keys of one mapping of a job file. From each declaration come the decoder, the schema, the
/// reference page, the canonical form and the fingerprint. The order of the declarations is that of
/// the canonical form. `Read` is what the decoder fills, and is or extends `T`.
template <class T, class Read = T>
class KeyTable {
 public:
  using Json = nlohmann::ordered_json;

  explicit KeyTable(std::string expected) : yaml(std::move(expected)) {}

  template <class V>
  KeyTable& add(const char* name, V T::*member, const std::type_identity_t<KeyCodec<V>>& codec,
                const char* doc, unsigned traits = 0) {
    if ((traits & key::required) != 0) {
      yaml.template required<V>(name, member, codec, doc);
    } else {
      yaml.template optional<V>(name, member, codec, doc);
    }
    for (const std::string& below : codec.scheduling_keys)
      scheduling_keys.push_back(name + ('.' + below));
    const bool is_always = (traits & (key::required | key::always)) != 0;
    return add_writer(name, traits, [member, is_always, write = codec.json](const T& owner) {
      return is_always || owner.*member != defaults().*member ? write(owner.*member) : Json();
    });
  }

  template <class V>
  KeyTable& add_optional(const char* name, std::optional<V> T::*member,
                         const std::type_identity_t<KeyCodec<V>>& codec, const char* doc,
                         unsigned traits = 0) {
    yaml.template optional<V>(name, member, codec, doc);
    return add_writer(name, traits, [member, write = codec.json](const T& owner) {
      const std::optional<V>& value = owner.*member;
      return value ? write(*value) : Json();
    });
  }

  /// A key that is read into a member of `Read`. `write` gives null to omit it.
  template <class V>
  KeyTable& add_derived(const char* name, V Read::*member, base::Codec<V> codec, const char* doc,
                        unsigned traits, std::function<Json(const T&)> write) {
    yaml.optional(name, member, std::move(codec), doc);
    return add_writer(name, traits, std::move(write));
  }

  [[nodiscard]] Json json(const T& owner) const {
    Json::object_t object;
    object.reserve(writers_.size());
    for (const auto& [name, write] : writers_) {
      if (Json value = write(owner); !value.is_null()) object.emplace_back(name, std::move(value));
    }
    return object;
  }

  [[nodiscard]] KeyCodec<T> codec() const {
    KeyCodec<T> made(yaml.codec(), [table = std::make_shared<const KeyTable>(*this)](
                                       const T& owner) { return table->json(owner); });
    made.scheduling_keys = scheduling_keys;
    return made;
  }

  base::Table<Read> yaml;
  std::vector<std::string> scheduling_keys;  ///< such as `tier` and `resources.memory`

 private:
  static const T& defaults() {
    static const T value{};
    return value;
  }

  KeyTable& add_writer(const char* name, unsigned traits, std::function<Json(const T&)> write) {
    if ((traits & key::scheduling) != 0) scheduling_keys.emplace_back(name);
    writers_.emplace_back(name, std::move(write));
    return *this;
  }

  std::vector<std::pair<const char*, std::function<Json(const T&)>>> writers_;
};

}  // namespace nexa::formats::job
