// NumPy's .npy and safetensors: a header in text, then arrays as they are in memory.
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>

#include "io/compare/content/file_format.hpp"
#include "io/compare/content/readers.hpp"

namespace nexa::io::compare {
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

struct Stretch {
  std::uint64_t begin = 0;
  std::uint64_t bytes = 0;
  NumberType type = NumberType::u8;
  bool is_big_endian = false;
};

Result<void> send_values(const ResultFile& file, const Stretch& stretch, const std::string& part,
                         BlockWriter& out) {
  const std::size_t width = size_of(stretch.type);
  for (std::uint64_t done = 0; done < stretch.bytes; done += BlockWriter::block_bytes) {
    const std::size_t bytes =
        std::min<std::uint64_t>(BlockWriter::block_bytes, stretch.bytes - done);
    char* const values = out.buffer();
    if (auto read = read_at(file, stretch.begin + done, values, bytes, part); !read) return read;
    for (std::size_t at = 0; stretch.is_big_endian && at < bytes; at += width) {
      std::reverse(values + at, values + at + width);
    }
    out.numbers(part, stretch.type, bytes / width);
  }
  return {};
}

/// By the names of both formats. Values of any other type are compared as bytes.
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

Result<void> read_tensor(const ResultFile& file, const nlohmann::json& entry, std::uint64_t start,
                         const std::string& part, BlockWriter& out) {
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
  const Stretch stretch{start + offsets[0], offsets[1] - offsets[0], type.value_or(NumberType::u8)};
  if (type && stretch.bytes != array_bytes(size, size_of(*type))) {
    return damaged_part(part, "the size of the tensor does not match its shape");
  }
  if (type) {
    out.array(part, name, size, size);
  } else {
    out.section(part, name + ' ' + coordinates_text(size));
  }
  return send_values(file, stretch, part, out);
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
  const arrays::Stretch stretch{begin, file.size - begin,
                                arrays::number_type(name).value_or(NumberType::u8), order == ">"};
  std::string shape;
  RE2::PartialMatch(*header, R"('shape': *\(([^)]*)\))", &shape);
  Extent size;
  re2::StringPiece rest(shape);
  for (std::uint64_t length = 0; RE2::FindAndConsume(&rest, R"((\d+))", &length);) {
    size.push_back(length);
  }
  const std::size_t width = size_of(stretch.type);
  if (stretch.bytes % width != 0 ||
      (arrays::number_type(name) && stretch.bytes < array_bytes(size, width))) {
    return damaged_part("/", "the file is truncated");
  }
  std::string fields = header->substr(0, header->find_last_not_of(" \n") + 1);
  for (std::size_t at = 0; (at = fields.find(", '", at)) != std::string::npos;) fields[at] = '\n';
  out.section("/", fields);
  return arrays::send_values(file, stretch, "/", out);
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
  for (const auto& [name, entry] : entries.items()) {
    if (name != "__metadata__") {
      auto done = arrays::read_tensor(file, entry, 8 + header->size(), '/' + name, out);
      if (!done) return done;
      continue;
    }
    for (const auto& [key, value] : entry.items()) {
      if (!is_history(key)) out.text("/@" + key, value.dump());
    }
  }
  return {};
}

}  // namespace nexa::io::compare
