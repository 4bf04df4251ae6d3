#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/yaml/codec.hpp"

namespace nexa::base {

/// A `Codec` without its type. A table holds these, so that a field adds almost no code of its own.
struct AnyCodec {
  std::shared_ptr<const void> codec;
  const Shape* shape = nullptr;
  void (*decode)(const void* codec, const Cursor& at, void* value) = nullptr;
  /// Gives an empty text for a value without a short form. Null for a `std::optional`.
  std::string (*print)(const void* codec, const void* value) = nullptr;
  /// Nothing for an empty `std::optional`.
  std::optional<std::string> (*write)(const void* codec, const void* value) = nullptr;

  template <class V>
  static AnyCodec of(Codec<V>&& typed) {
    auto codec = std::make_shared<const Codec<V>>(std::move(typed));
    return {codec, &codec->shape,
            [](const void* any, const Cursor& at, void* value) {
              as<V>(any).decode(at, *static_cast<V*>(value));
            },
            [](const void* any, const void* value) {
              return as<V>(any).print ? as<V>(any).print(*static_cast<const V*>(value)) : "";
            },
            [](const void* any, const void* value) {
              return std::optional(written(as<V>(any), *static_cast<const V*>(value)));
            }};
  }

  /// For a `std::optional<V>`, which is set only by a value without errors.
  template <class V>
  static AnyCodec of_optional(Codec<V>&& typed) {
    auto codec = std::make_shared<const Codec<V>>(std::move(typed));
    return {codec, &codec->shape,
            [](const void* any, const Cursor& at, void* out) {
              V value{};
              const std::size_t errors = at.diagnostics().count();
              as<V>(any).decode(at, value);
              if (at.diagnostics().count() != errors) return;
              *static_cast<std::optional<V>*>(out) = std::move(value);
            },
            nullptr,
            [](const void* any, const void* in) -> std::optional<std::string> {
              const auto& value = *static_cast<const std::optional<V>*>(in);
              if (!value) return std::nullopt;
              return written(as<V>(any), *value);
            }};
  }

 private:
  template <class V>
  static const Codec<V>& as(const void* any) {
    return *static_cast<const Codec<V>*>(any);
  }
};

/// The part of `Table` that does not depend on the struct.
class TableCore {
 public:
  [[nodiscard]] const Shape& shape() const { return shape_; }

 protected:
  using Check = std::function<void(const Cursor&, void*)>;

  /// `defaults` is a default-constructed struct.
  TableCore(std::string expected, std::shared_ptr<const void> defaults);

  [[nodiscard]] const void* defaults() const { return defaults_.get(); }
  /// `member` points into `defaults()`.
  void add(std::string&& key, std::string&& doc, bool required, const void* member, AnyCodec codec);
  void add_check(Check check) { checks_.push_back(std::move(check)); }
  void add_refused(std::string key, std::string reason, std::string hint) {
    refused_.push_back({std::move(key), std::move(reason), std::move(hint)});
  }
  void decode_into(const Cursor& at, void* owner) const;
  [[nodiscard]] std::string write_from(const void* owner) const;

 private:
  struct Refused {
    std::string key;
    std::string reason;
    std::string hint;
  };

  struct Member {
    std::ptrdiff_t offset = 0;  ///< in the struct
    bool has_default = false;
    AnyCodec codec;
  };

  /// Reports a key that is none of the fields.
  void report_other(const Cursor& at, const YamlEntry& entry) const;

  Shape shape_;
  std::vector<Refused> refused_;
  std::shared_ptr<const void> defaults_;
  std::vector<Member> members_;  ///< parallel to `shape_.fields`
  std::vector<Check> checks_;
};

/// The fields of a struct as a mapping in YAML. From this one list come the decoder, the defaults
/// (those of a default-constructed T), the messages, the JSON Schema and the reference page:
///
///   Table<Gpus> gpus("a mapping of GPUs");
///   gpus.required("type", &Gpus::type, name(), "model of the GPUs");
///   gpus.required("count", &Gpus::count, as<std::uint32_t>(integer({1, 64})), "GPUs per node");
template <class T>
class Table : public TableCore {
 public:
  /// `expected` completes "must be …": "a mapping of a node group".
  explicit Table(std::string expected)
      : TableCore(std::move(expected), std::make_shared<const T>()) {}

  template <class V>
  Table& required(std::string key, V T::*member, Codec<V> codec, std::string doc) {
    add(std::move(key), std::move(doc), true, default_of(member), AnyCodec::of(std::move(codec)));
    return *this;
  }

  template <class V>
  Table& optional(std::string key, V T::*member, Codec<V> codec, std::string doc) {
    add(std::move(key), std::move(doc), false, default_of(member), AnyCodec::of(std::move(codec)));
    return *this;
  }

  /// A field that stays empty where the key is absent.
  template <class V>
  Table& optional(std::string key, std::optional<V> T::*member, Codec<V> codec, std::string doc) {
    add(std::move(key), std::move(doc), false, default_of(member),
        AnyCodec::of_optional(std::move(codec)));
    return *this;
  }

  /// A key that people may look for here, and that would do nothing. Whatever its value, it is an
  /// error that reads "'a.key' " and `reason`.
  Table& refused(std::string key, std::string reason, std::string hint) {
    add_refused(std::move(key), std::move(reason), std::move(hint));
    return *this;
  }

  /// A rule over several fields, run after they are decoded, whether or not there were errors.
  Table& check(std::function<void(const Cursor&, T&)> rule) {
    add_check([rule = std::move(rule)](const Cursor& at, void* owner) {
      rule(at, *static_cast<T*>(owner));
    });
    return *this;
  }

  void decode(const Cursor& at, T& out) const { decode_into(at, &out); }

  /// The fields that are not what they are by default, as `{key: value, ...}`.
  [[nodiscard]] std::string write(const T& value) const { return write_from(&value); }

  [[nodiscard]] Codec<T> codec() const {
    Codec<T> made;
    made.shape = shape();
    const auto table = std::make_shared<const Table>(*this);
    made.decode = [table](const Cursor& at, T& out) { table->decode(at, out); };
    made.write = [table](const T& value) { return table->write(value); };
    return made;
  }

 private:
  template <class V>
  [[nodiscard]] const void* default_of(V T::*member) const {
    return &(static_cast<const T*>(defaults())->*member);
  }
};

}  // namespace nexa::base
