#include "base/text/json_record.hpp"

#include <nlohmann/json.hpp>

#include "base/text/hex.hpp"
#include "base/text/values.hpp"

namespace nexa::base {
namespace {

using Json = nlohmann::ordered_json;

template <class T>
void put_member(Json& object, std::string_view name, T&& value) {
  object[std::string(name)] = std::forward<T>(value);
}

template <class T>
std::string integers_between(T least, T most) {
  return "an integer from " + std::to_string(least) + " to " + std::to_string(most);
}

}  // namespace

void JsonRecord::field(std::string_view name, std::string& value) {
  if (!is_reading()) return put_member(*out_, name, value);
  value = in_->text(name);
}

void JsonRecord::field(std::string_view name, bool& value) {
  if (!is_reading()) return put_member(*out_, name, value);
  const Json& member = in_->find(name);
  require(member.is_boolean(), name, "true or false");
  value = member == true;
}

void JsonRecord::field(std::string_view name, std::vector<std::string>& value) {
  if (!is_reading()) return put_member(*out_, name, value);
  value.clear();
  for (const Json& item : in_->array(name)) {
    if (!item.is_string()) return in_->fail(name, "a list of strings");
    value.push_back(item.get<std::string>());
  }
}

void JsonRecord::field(std::string_view name, std::array<std::uint8_t, 32>& value) {
  if (!is_reading()) return put_member(*out_, name, core::to_hex(core::Bytes(value)));
  const auto digest = digest_of_hex(in_->text(name));
  require(digest.has_value(), name, "64 hexadecimal digits");
  if (digest) value = digest->bytes;
}

void JsonRecord::field(std::string_view name, core::Credits& value) {
  if (!is_reading()) return put_member(*out_, name, to_text(value));
  const auto amount = parse_credits(in_->text(name));
  require(amount.has_value(), name, "an amount of credits");
  if (amount) value = *amount;
}

void JsonRecord::field(std::string_view name, core::Duration& value, core::Duration least) {
  std::int64_t count = value.count();
  field(name, count, least.count());
  if (is_reading()) value = core::Duration{count};
}

void JsonRecord::field(std::string_view name, Json& value) {
  if (!is_reading()) return put_member(*out_, name, value);
  value = in_->find(name);
  require(value.is_object(), name, "an object");
}

void JsonRecord::integer(std::string_view name, std::int64_t& value, std::int64_t least,
                         std::int64_t most) {
  if (!is_reading()) return put_member(*out_, name, value);
  const Json& member = in_->find(name);
  const bool fits = member.is_number_unsigned() ? member.get<std::uint64_t>() <= INT64_MAX
                                                : member.is_number_integer();
  if (fits) value = member.get<std::int64_t>();
  if (!fits || value < least || value > most) in_->fail(name, integers_between(least, most));
}

void JsonRecord::integer(std::string_view name, std::uint64_t& value, std::uint64_t least,
                         std::uint64_t most) {
  if (!is_reading()) return put_member(*out_, name, value);
  value = in_->number(name);
  if (value < least || value > most) in_->fail(name, integers_between(least, most));
}

void JsonRecord::object(std::string_view name, const std::function<void(JsonRecord&)>& fields) {
  if (is_reading()) {
    JsonFields part = in_->object(name);
    JsonRecord reader(part);
    fields(reader);
    in_->adopt(part);
  } else {
    JsonRecord writer((*out_)[std::string(name)] = Json::object());
    fields(writer);
  }
}

void JsonRecord::elements(std::string_view name, std::size_t count,
                          const std::function<void(JsonRecord&, std::size_t)>& fields) {
  if (!is_reading()) {
    Json& list = (*out_)[std::string(name)] = Json::array();
    for (std::size_t index = 0; index < count; ++index) {
      JsonRecord writer(list.emplace_back(Json::object()));
      fields(writer, index);
    }
    return;
  }
  const Json& list = in_->array(name);
  for (std::size_t index = 0; index < list.size() && !in_->error(); ++index) {
    JsonFields item(list[index], in_->file(),
                    in_->path_of(name) + '[' + std::to_string(index) + ']');
    JsonRecord reader(item);
    fields(reader, index);
    in_->adopt(item);
  }
}

std::string write_json(const std::function<void(JsonRecord&)>& fields) {
  Json object = Json::object();
  JsonRecord writer(object);
  fields(writer);
  return object.dump(-1, ' ', false, Json::error_handler_t::replace);
}

core::Result<void> read_json(const Json& object, const std::string& file,
                             const std::function<void(JsonRecord&)>& fields) {
  JsonFields source(object, file, "");
  JsonRecord reader(source);
  fields(reader);
  if (source.error()) return *source.error();
  return {};
}

}  // namespace nexa::base
