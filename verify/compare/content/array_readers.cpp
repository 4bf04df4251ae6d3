// NumPy's .npy and safetensors: a header in text, then arrays as they are in memory.
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>

#include "base/crypto/sha256.hpp"
#include "validator/compare/text_tokens.hpp"
#include "verify/compare/content/file_format.hpp"
#include "verify/compare/content/readers.hpp"

namespace nexa::verify::compare {
namespace arrays {

using core::Result;

constexpr std::uint64_t longest_header = std::uint64_t{16} << 20;

Result<void> read_at(const ResultFile& file, std::uint64_t offset, char* into, std::size_t bytes,
                     const std::string& part) {
  if (offset <= file.size && ::pread(file.descriptor.get(), into, bytes,
                                     static_cast<off_t>(offset)) == static_cast<ssize_t>(bytes)) {
    return {};
  }
  return damaged_part(part, "the file is truncated");
}

/// The header whose length is stored in `length_bytes` at `offset`.
Result<std::string> read_header(const ResultFile& file, std::uint64_t offset,
                                std::size_t length_bytes) {
  std::uint64_t length = 0;
  auto done = read_at(file, offset, reinterpret_cast<char*>(&length), length_bytes, "header");
  if (!done) return done.error();
  if (length > longest_header) return damaged_part("header", "the header is larger than 16 MiB");
  std::string header(length, '\0');
  done = read_at(file, offset + length_bytes, header.data(), header.size(), "header");
  if (!done) return done.error();
  return header;
}

/// The same bytes of each record. Those of no known type are compared exactly.
struct Field {
  std::string part;
  std::optional<NumberType> type;
  bool is_big_endian = false;
  std::size_t bytes = 1;
};

void send_field(const Field& field, std::size_t bytes, BlockWriter& out) {
  char* const values = out.buffer();
  if (!field.type)
    return out.text(field.part, core::to_hex(base::sha256(std::string_view(values, bytes))));
  const std::size_t width = size_of(*field.type);
  for (std::size_t at = 0; field.is_big_endian && at < bytes; at += width) {
    std::reverse(values + at, values + at + width);
  }
  out.numbers(field.part, *field.type, bytes / width);
}

Result<void> send_values(const ResultFile& file, std::uint64_t begin, std::uint64_t end,
                         const Field& field, BlockWriter& out) {
  for (; begin < end; begin += BlockWriter::block_bytes) {
    const std::size_t bytes = std::min<std::uint64_t>(BlockWriter::block_bytes, end - begin);
    if (auto read = read_at(file, begin, out.buffer(), bytes, field.part); !read) return read;
    send_field(field, bytes, out);
  }
  return {};
}

Result<void> send_records(const ResultFile& file, std::uint64_t begin, std::size_t record_bytes,
                          const std::vector<Field>& fields, BlockWriter& out) {
  std::string records(BlockWriter::block_bytes / record_bytes * record_bytes, '\0');
  for (; begin < file.size; begin += records.size()) {
    const std::size_t bytes = std::min<std::uint64_t>(records.size(), file.size - begin);
    if (auto read = read_at(file, begin, records.data(), bytes, "/"); !read) return read;
    std::size_t offset = 0;
    for (const Field& field : fields) {
      char* next = out.buffer();
      for (std::size_t at = offset; at < bytes; at += record_bytes) {
        next = std::copy_n(records.data() + at, field.bytes, next);
      }
      send_field(field, bytes / record_bytes * field.bytes, out);
      offset += field.bytes;
    }
  }
  return {};
}

/// By the names of both formats.
std::optional<NumberType> number_type(const std::string& name) {
  using enum NumberType;
  static const std::map<std::string, NumberType> types{
      {"f2", f16},  {"f4", f32},  {"f8", f64},  {"c8", f32},    {"c16", f64},
      {"i1", i8},   {"i2", i16},  {"i4", i32},  {"i8", i64},    {"u1", u8},
      {"u2", u16},  {"u4", u32},  {"u8", u64},  {"BF16", bf16}, {"F16", f16},
      {"F32", f32}, {"F64", f64}, {"I8", i8},   {"I16", i16},   {"I32", i32},
      {"I64", i64}, {"U8", u8},   {"U16", u16}, {"U32", u32},   {"U64", u64}};
  const auto found = types.find(name);
  return found == types.end() ? std::nullopt : std::optional(found->second);
}

/// Of a NumPy array without nested records; otherwise none.
std::vector<Field> fields_of(const std::string& header) {
  constexpr std::size_t most_fields = 1000;
  static const RE2 field(
      R"(\('([^']*)', '([<>|=])([a-zA-Z])(\d{1,5})(?:\[\w+\])?'(?:, \((\d{1,5}),\))?\)(?:, )?)");
  std::vector<Field> fields;
  re2::StringPiece rest(header);
  if (!RE2::FindAndConsume(&rest, R"('descr': *\[)")) return {};
  std::string name, order, kind, width, count;  // NOLINT(readability-isolate-declaration)
  while (fields.size() < most_fields &&
         RE2::Consume(&rest, field, &name, &order, &kind, &width, &count)) {
    fields.push_back(
        {'/' + name, number_type(kind + width), order == ">",
         std::stoul(width) * (kind == "U" ? 4 : 1) * (count.empty() ? 1 : std::stoul(count))});
  }
  return !rest.empty() && rest[0] == ']' ? fields : std::vector<Field>();
}

/// Gives the number of its bytes.
Result<std::uint64_t> read_tensor(const ResultFile& file, const nlohmann::json& entry,
                                  std::uint64_t start, const std::string& part, BlockWriter& out) {
  const auto are_sizes = [&](const char* key) {
    return entry.contains(key) && entry[key].is_array() &&
           std::all_of(entry[key].begin(), entry[key].end(),
                       [](const auto& one) { return one.is_number_unsigned(); });
  };
  if (!are_sizes("shape") || !are_sizes("data_offsets") || entry["data_offsets"].size() != 2 ||
      !entry.contains("dtype") || !entry["dtype"].is_string()) {
    return damaged_part(part, "the tensor lacks a valid dtype, shape or data_offsets");
  }
  const auto size = entry["shape"].get<Extent>();
  const auto offsets = entry["data_offsets"].get<Extent>();
  const auto name = entry["dtype"].get<std::string>();
  const std::optional<NumberType> type = number_type(name);
  if (offsets[0] > offsets[1] || offsets[1] > file.size - start) {
    return damaged_part(part, "the tensor lies outside of the file");
  }
  if (type && offsets[1] - offsets[0] != array_bytes(size, size_of(*type))) {
    return damaged_part(part, "the size of the tensor does not match its shape");
  }
  if (type) {
    out.array(part, name, size, size);
  } else {
    out.section(part, name + ' ' + coordinates_text(size));
  }
  const auto sent = send_values(file, start + offsets[0], start + offsets[1], {part, type}, out);
  if (!sent) return sent.error();
  return offsets[1] - offsets[0];
}

}  // namespace arrays

core::Result<void> read_npy(const ResultFile& file, BlockWriter& out) {
  char version = 0;
  if (auto read = arrays::read_at(file, 6, &version, 1, "header"); !read) return read;
  const std::size_t length_bytes = version == 1 ? 2 : 4;
  const auto header = arrays::read_header(file, 8, length_bytes);
  if (!header) return header.error();
  std::string order;
  std::string name;
  RE2::PartialMatch(*header, R"('descr': *'([<>|=])(\w+)')", &order, &name);
  const std::uint64_t begin = 8 + length_bytes + header->size();
  std::string shape;
  RE2::PartialMatch(*header, R"('shape': *\(([^)]*)\))", &shape);
  Extent size;
  re2::StringPiece rest(shape);
  for (std::uint64_t length = 0; RE2::FindAndConsume(&rest, R"((\d+))", &length);) {
    size.push_back(length);
  }
  const std::optional<NumberType> type = arrays::number_type(name);
  auto members = type ? std::vector<arrays::Field>() : arrays::fields_of(*header);
  std::size_t width = type ? size_of(*type) : 0;
  for (const arrays::Field& member : members) width += member.bytes;
  if (width != 0 &&
      ((file.size - begin) % width != 0 || file.size - begin < array_bytes(size, width))) {
    return damaged_part("/", "the file is truncated");
  }
  std::string fields = header->substr(0, header->find_last_not_of(" \n") + 1);
  for (std::size_t at = 0; (at = fields.find(", '", at)) != std::string::npos;) fields[at] = '\n';
  out.section("/", fields);
  // The columns of a table have unlike magnitudes.
  if (name == "f8" && size.size() == 2 && size[0] > size[1] && size[1] >= 2 &&
      size[1] <= validator::compare::ColumnCounter::widest_table &&
      header->find("'fortran_order': False") != std::string::npos &&
      file.size - begin == array_bytes(size, width)) {
    while (members.size() < size[1])
      members.push_back({column_part(members.size() + 1), type, order == ">", width});
    return arrays::send_records(file, begin, width * size[1], members, out);
  }
  if (!type && width != 0 && width <= BlockWriter::block_bytes) {
    return arrays::send_records(file, begin, width, members, out);
  }
  return arrays::send_values(file, begin, file.size, {"/", type, order == ">"}, out);
}

core::Result<void> read_safetensors(const ResultFile& file, BlockWriter& out) {
  const auto header = arrays::read_header(file, 0, 8);
  if (!header) return header.error();
  // Deep nesting would overflow the stack when the document is printed.
  const auto is_shallow = [](int depth, nlohmann::json::parse_event_t, nlohmann::json&) {
    return depth < 8;
  };
  const auto entries = nlohmann::json::parse(*header, is_shallow, false);
  if (!entries.is_object()) return damaged_part("header", "the header is not a JSON object");
  std::uint64_t covered = 8 + header->size();
  for (const auto& [name, entry] : entries.items()) {
    if (name != "__metadata__") {
      const auto bytes = arrays::read_tensor(file, entry, 8 + header->size(), '/' + name, out);
      if (!bytes) return bytes.error();
      covered += *bytes;
      if (covered > file.size) return damaged_part('/' + name, "the tensors overlap");
      continue;
    }
    for (const auto& [key, value] : entry.items()) {
      if (!is_history(key)) out.text("/@" + key, value.dump());
    }
  }
  if (covered != file.size) return damaged_part("header", "the tensors do not cover the file");
  return {};
}

}  // namespace nexa::verify::compare
