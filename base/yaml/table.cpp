#include "base/yaml/table.hpp"

#include <algorithm>

namespace nexa::base {

TableCore::TableCore(std::string expected, std::shared_ptr<const void> defaults)
    : defaults_(std::move(defaults)) {
  shape_.kind = ShapeKind::mapping;
  shape_.expected = std::move(expected);
}

void TableCore::add(std::string&& key, std::string&& doc, bool required, const void* member,
                    AnyCodec codec) {
  const bool has_default = !required && codec.print != nullptr;
  std::string fallback = has_default ? codec.print(codec.codec.get(), member) : std::string();
  shape_.fields.push_back(
      {std::move(key), std::move(doc), std::move(fallback), required, *codec.shape});
  const std::ptrdiff_t offset =
      static_cast<const char*>(member) - static_cast<const char*>(defaults());
  members_.push_back({offset, has_default, std::move(codec)});
}

std::string TableCore::write_from(const void* owner) const {
  std::string text;
  for (std::size_t i = 0; i < members_.size(); ++i) {
    const Member& member = members_[i];
    const auto write = [&member](const void* from) {
      return member.codec.write(member.codec.codec.get(),
                                static_cast<const char*>(from) + member.offset);
    };
    const std::optional<std::string> value = write(owner);
    if (!value || (member.has_default && value == write(defaults()))) continue;
    text += (text.empty() ? "" : ", ") + shape_.fields[i].key + ": " + *value;
  }
  return "{" + text + "}";
}

void TableCore::report_other(const Cursor& at, const YamlEntry& entry) const {
  for (const Refused& refused : refused_) {
    if (refused.key != entry.key) continue;
    const Cursor value = at.entry(entry);
    value.error("'" + value.path() + "' " + refused.reason, refused.hint);
    return;
  }
  std::vector<std::string_view> known;
  for (const FieldShape& field : shape_.fields) known.push_back(field.key);
  at.unknown_key(entry, known);
}

void TableCore::decode_into(const Cursor& at, void* owner) const {
  if (at.node().kind != YamlKind::mapping) {
    at.mismatch(shape_.expected);
    return;
  }
  const std::vector<FieldShape>& fields = shape_.fields;
  std::vector<bool> seen(fields.size(), false);
  for (const YamlEntry& entry : at.node().entries) {
    const auto found = std::find_if(fields.begin(), fields.end(),
                                    [&](const FieldShape& f) { return f.key == entry.key; });
    if (found == fields.end()) {
      report_other(at, entry);
      continue;
    }
    const auto index = static_cast<std::size_t>(found - fields.begin());
    seen[index] = true;
    const Member& member = members_[index];
    member.codec.decode(member.codec.codec.get(), at.entry(entry),
                        static_cast<char*>(owner) + member.offset);
  }
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (!fields[i].required || seen[i]) continue;
    at.missing_key(fields[i].key, fields[i].doc + ", " + fields[i].shape.expected);
  }
  for (const Check& check : checks_) check(at, owner);
}

}  // namespace nexa::base
