#pragma once

#include <algorithm>
#include <array>
#include <concepts>
#include <cstdint>
#include <functional>
#include <limits>
#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "base/text/json_fields.hpp"
#include "core/bytes/digest.hpp"
#include "core/credits.hpp"
#include "core/time.hpp"

namespace nexa::base {

/// Writes or reads a JSON object, so that one function lists a record's fields for both:
///
///   void fields(JsonRecord& json, Usage& usage) {
///     json.field("wall_us", usage.wall);
///     if (json.has("note", !usage.note.empty())) json.field("note", usage.note);
///   }
///
/// Members are written in the order of the calls. Writing changes no value. Reading keeps the first
/// error in the `JsonFields`, and ignores unknown members.
class JsonRecord {
 public:
  /// Writes into `object`.
  explicit JsonRecord(nlohmann::ordered_json& object) : out_(&object) {}
  explicit JsonRecord(JsonFields& source) : in_(&source) {}

  [[nodiscard]] bool is_reading() const { return in_ != nullptr; }
  /// Whether an optional member is to be read or written.
  [[nodiscard]] bool has(std::string_view name, bool is_written = true) const {
    return is_reading() ? in_->has(name) : is_written;
  }
  /// When reading, an error unless `holds`.
  void require(bool holds, std::string_view name, std::string_view expected) {
    if (is_reading() && !holds) in_->fail(name, expected);
  }

  void field(std::string_view name, std::string& value);
  void field(std::string_view name, bool& value);
  void field(std::string_view name, std::vector<std::string>& value);
  void field(std::string_view name, std::array<std::uint8_t, 32>& value);
  void field(std::string_view name, core::Digest& value) { field(name, value.bytes); }
  void field(std::string_view name, core::Credits& value);
  /// Microseconds.
  void field(std::string_view name, core::Duration& value, core::Duration least = {});
  /// An object as it is.
  void field(std::string_view name, nlohmann::ordered_json& value);

  template <std::integral T>
  void field(std::string_view name, T& value,
             std::type_identity_t<T> least = std::numeric_limits<T>::min(),
             std::type_identity_t<T> most = std::numeric_limits<T>::max()) {
    std::conditional_t<std::is_signed_v<T>, std::int64_t, std::uint64_t> wide = value;
    integer(name, wide, least, most);
    if (is_reading()) value = static_cast<T>(wide);
  }

  /// An enumerator by its name. `names` is in the order of the enumerators.
  template <class Enum>
  void choice(std::string_view name, Enum& value, std::span<const std::string_view> names) {
    std::string word(names[static_cast<std::size_t>(value)]);
    field(name, word);
    const auto found = std::find(names.begin(), names.end(), word);
    require(found != names.end(), name, "a value supported by this release");
    if (is_reading() && found != names.end()) value = static_cast<Enum>(found - names.begin());
  }

  void object(std::string_view name, const std::function<void(JsonRecord&)>& fields);

  /// An array of objects. `fields` takes a `JsonRecord&` and an element.
  template <class T, class Fields>
  void list(std::string_view name, std::vector<T>& values, const Fields& fields) {
    elements(name, values.size(), [&](JsonRecord& json, std::size_t index) {
      fields(json, is_reading() ? values.emplace_back() : values[index]);
    });
  }

 private:
  void integer(std::string_view name, std::int64_t& value, std::int64_t least, std::int64_t most);
  void integer(std::string_view name, std::uint64_t& value, std::uint64_t least,
               std::uint64_t most);
  void elements(std::string_view name, std::size_t count,
                const std::function<void(JsonRecord&, std::size_t)>& fields);

  nlohmann::ordered_json* out_ = nullptr;
  JsonFields* in_ = nullptr;
};

/// One JSON object without a line break. Bytes that are not UTF-8 are replaced.
std::string write_json(const std::function<void(JsonRecord&)>& fields);

/// Errors: `corrupt`, with the member at fault.
core::Result<void> read_json(const nlohmann::ordered_json& object, const std::string& file,
                             const std::function<void(JsonRecord&)>& fields);

/// For passing a record to a function that lists its fields, in order to write it.
template <class T>
T& for_writing(const T& record) {
  return const_cast<T&>(record);
}

}  // namespace nexa::base
