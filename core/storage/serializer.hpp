#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/bytes/digest.hpp"
#include "core/credits.hpp"
#include "core/ids.hpp"
#include "core/result.hpp"
#include "core/storage/stored.hpp"
#include "core/time.hpp"

namespace nexa::core {

/// Writes state to bytes, or reads it back, by one list of named fields per type (`Stored`).
///
/// What a release has written must be read by all later ones. A field that is absent keeps its
/// default, so members may be added. A stored field that no list names is an error, so members must
/// not be renamed. Enumerators are stored by number, so new ones go at the end.
///
/// Every value is preceded by its length. A record is a sequence of fields, each the number of its
/// name and a value; a list is a sequence of values. The table of names comes first.
class Serializer {
 public:
  template <class T>
  static std::string write(const T& stored) {
    Serializer serializer;
    // One list serves both directions, and changes nothing while it writes.
    serializer.value(const_cast<T&>(stored));
    return serializer.finish_writing();
  }

  /// Errors: `corrupt`, with the field; `unsupported` for a field that is not known.
  template <class T>
  static Result<void> read(std::string_view bytes, T& stored) {
    Serializer serializer(bytes);
    serializer.value(stored);
    if (serializer.error_) return *serializer.error_;
    return {};
  }

  [[nodiscard]] bool is_reading() const { return is_reading_; }
  /// Whether all has gone well so far. After an error, nothing more is read.
  [[nodiscard]] bool is_good() const { return !error_; }
  void fail(const std::string& message, ErrorCode code = ErrorCode::corrupt);

  /// A field of the current record. A trailing underscore is not part of its name.
  template <class T>
  void field(std::string_view name, T& member) {
    if (!begin_field(name)) return;
    value(member);
    end_value();
  }

  /// For objects that several owners share: writes the identity of one as a field of the current
  /// record. While reading, `object` becomes the first one that was read with that identity.
  template <class T>
  void share(std::shared_ptr<T>& object) {
    std::uint64_t identity =
        is_reading_ ? 0 : identities_.try_emplace(object.get(), identities_.size()).first->second;
    field("identity", identity);
    if (!is_reading_) return;
    auto first = std::const_pointer_cast<std::remove_const_t<T>>(object);
    object = std::static_pointer_cast<T>(shared_.try_emplace(identity, first).first->second);
  }

 private:
  __extension__ using Wide = unsigned __int128;

  struct Field {
    std::string_view name;
    std::string_view bytes;
    bool is_read = false;
  };

  Serializer() = default;
  explicit Serializer(std::string_view bytes);

  template <class T>
  void value(T& it) {
    if constexpr (std::is_enum_v<T>) {
      converted(it, static_cast<std::underlying_type_t<T>>(it));
    } else if constexpr (std::is_signed_v<T> && std::is_integral_v<T>) {
      const std::int64_t read =
          signed_number(it, std::numeric_limits<T>::min(), std::numeric_limits<T>::max());
      if (is_reading_) it = static_cast<T>(read);
    } else if constexpr (std::is_integral_v<T>) {
      const Wide read = number(it, std::numeric_limits<T>::max());
      if (is_reading_) it = static_cast<T>(read);
    } else if constexpr (requires { it.begin()->second, it.contains(it.begin()->first); }) {
      map(it);
    } else if constexpr (requires { typename T::key_type; }) {
      list(it, [&] { it.insert(it.end(), item_of<typename T::key_type>()); });
    } else if constexpr (requires { it.emplace_back(); }) {
      list(it, [&] { item(it.emplace_back()); });
    } else if constexpr (requires { it.grow(); }) {
      for (std::uint32_t i = 0; !is_reading_ && i < it.size(); ++i) item(it[i]);
      while (has_item()) item(it.grow());
    } else if constexpr (requires { it.has_value(); }) {
      if (has_item()) it.emplace();
      if (it.has_value()) item(*it);
    } else {
      const std::size_t outer = begin_record();
      if constexpr (requires { Members<T>::store(*this, it); }) {
        Members<T>::store(*this, it);
      } else {
        Stored<T>::fields(*this, it);
      }
      end_record(outer);
    }
  }
  void value(Wide& it) { it = number(it, ~Wide{0}); }
  void value(double& it) { bits(it); }
  void value(StreamHash& it) { bits(it); }
  void value(Duration& it) { converted(it, it.count()); }
  void value(Time& it) { converted(it, it.time_since_epoch()); }
  void value(Credits& it);
  void value(Digest& it);
  void value(std::string& it);
  template <class Tag, class Rep>
  void value(Id<Tag, Rep>& it) {
    value(it.value);
  }
  template <class T>
  void value(std::optional<T>& it) {
    if (is_reading_) it = has_item() ? std::optional<T>(T{}) : std::nullopt;
    if (it) item(*it);
  }
  template <class T>
  void value(std::unique_ptr<T>& it) {
    if (is_reading_) it = has_item() ? std::make_unique<T>() : nullptr;
    if (it) item(*it);
  }
  template <class First, class Second>
  void value(std::pair<First, Second>& it) {
    item(const_cast<std::remove_const_t<First>&>(it.first));
    item(it.second);
  }
  template <class T, std::size_t size>
  void value(std::array<T, size>& it) {
    for (T& one : it) item(one);
  }

  template <class T, class Plain>
  void converted(T& it, Plain plain) {
    value(plain);
    if (is_reading_) it = T(plain);
  }
  template <class T>
  void bits(T& it) {
    auto word = std::bit_cast<std::uint64_t>(it);
    value(word);
    if (is_reading_) it = std::bit_cast<T>(word);
  }
  template <class T>
  void item(T& it) {
    if (!begin_value()) return;
    value(it);
    end_value();
  }
  template <class T>
  T item_of() {
    T read{};
    item(read);
    return read;
  }
  template <class T, class Read>
  void list(T& it, Read read_item) {
    if (is_reading_) it.clear();
    for (const auto& one : it) item(const_cast<std::remove_cvref_t<decltype(one)>&>(one));
    while (has_item()) read_item();
  }
  template <class T>
  void map(T& it) {
    using Entry =
        std::pair<std::remove_const_t<decltype(it.begin()->first)>, decltype(it.begin()->second)>;
    list(it, [&] {
      auto entry = item_of<Entry>();
      it[entry.first] = std::move(entry.second);
    });
  }

  Wide number(Wide written, Wide most);
  std::int64_t signed_number(std::int64_t written, std::int64_t least, std::int64_t most);
  [[nodiscard]] bool has_item() const { return is_reading_ && !error_ && !rest_.empty(); }
  bool begin_field(std::string_view name);
  bool begin_value();
  void end_value();
  std::size_t begin_record();
  void end_record(std::size_t outer);
  std::uint64_t take_count();
  std::string_view take_value();
  std::string finish_writing();

  bool is_reading_ = false;
  std::optional<Error> error_;
  std::string_view last_name_;

  std::string written_;
  std::vector<std::size_t> starts_;  ///< of the values that are being written
  std::map<std::string_view, std::uint64_t> name_numbers_;
  std::map<const void*, std::uint64_t> identities_;

  std::vector<std::string_view> names_;
  std::string_view rest_;                      ///< of the value that is being read
  std::vector<std::string_view> outer_rests_;  ///< of the values around it
  std::vector<Field> fields_;                  ///< of all records that are being read
  std::size_t first_field_ = 0;                ///< of the innermost
  std::map<std::uint64_t, std::shared_ptr<void>> shared_;
};

}  // namespace nexa::core
