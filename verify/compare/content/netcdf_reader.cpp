#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <vector>

#include "base/os/shared_library.hpp"
#include "verify/compare/content/file_format.hpp"
#include "verify/compare/content/hdf5_census.hpp"
#include "verify/compare/content/readers.hpp"

namespace nexa::verify::compare {
namespace netcdf {

using core::Result;
using Name = std::array<char, 257>;

/// The functions are declared here, so that building needs no netCDF. They and the constants below
/// are the same in all of its releases 4.x.
struct Library {
  int (*open)(const char*, int, std::size_t*, int*) = nullptr;
  const char* (*message)(int) = nullptr;
  int (*groups)(int, int*, int*) = nullptr;
  int (*group_name)(int, char*) = nullptr;
  int (*dimension_ids)(int, int*, int*, int) = nullptr;
  int (*dimension)(int, int, char*, std::size_t*) = nullptr;
  int (*variable_count)(int, int*) = nullptr;
  int (*variable)(int, int, char*, int*, int*, int*, int*) = nullptr;
  int (*attribute_count)(int, int, int*) = nullptr;
  int (*attribute_name)(int, int, int, char*) = nullptr;
  int (*attribute)(int, int, const char*, int*, std::size_t*) = nullptr;
  int (*read_attribute)(int, int, const char*, void*) = nullptr;
  int (*read)(int, int, const std::size_t*, const std::size_t*, void*) = nullptr;
  int (*free_strings)(std::size_t, char**) = nullptr;
  int (*chunking)(int, int, int*, std::size_t*) = nullptr;
  int (*set_cache)(int, int, std::size_t, std::size_t, float) = nullptr;
  int (*user_type)(int, int, char*, std::size_t*, int*, std::size_t*, int*) = nullptr;
  int (*enum_member)(int, int, int, char*, void*) = nullptr;
};

constexpr int global = -1;
constexpr int char_type = 2;
constexpr int string_type = 12;
constexpr int enum_class = 15;
constexpr const char* unsupported_type = "the type is not supported; use the comparator 'hdf5'";
constexpr std::size_t most_dimensions = 1024;
constexpr std::size_t cache_bytes = std::size_t{48} << 20;

struct ValueType {
  const char* name;
  NumberType number;
};
/// From type 1 on. A string is a pointer.
constexpr std::array<ValueType, 12> value_types{{{"int8", NumberType::i8},
                                                 {"char", NumberType::u8},
                                                 {"int16", NumberType::i16},
                                                 {"int32", NumberType::i32},
                                                 {"float32", NumberType::f32},
                                                 {"float64", NumberType::f64},
                                                 {"uint8", NumberType::u8},
                                                 {"uint16", NumberType::u16},
                                                 {"uint32", NumberType::u32},
                                                 {"int64", NumberType::i64},
                                                 {"uint64", NumberType::u64},
                                                 {"string", NumberType::u64}}};

Result<Library> load() {
  const auto shared = base::SharedLibrary::load_any("libnetcdf.so", 30, 11, "NetCDF files",
                                                    "'libnetcdf19' (Debian 12) or 'netcdf'");
  if (!shared) return shared.error();
  Library nc;
  const bool complete =
      shared->find("nc__open", nc.open) && shared->find("nc_strerror", nc.message) &&
      shared->find("nc_inq_grps", nc.groups) && shared->find("nc_inq_grpname", nc.group_name) &&
      shared->find("nc_inq_dimids", nc.dimension_ids) && shared->find("nc_inq_dim", nc.dimension) &&
      shared->find("nc_inq_nvars", nc.variable_count) && shared->find("nc_inq_var", nc.variable) &&
      shared->find("nc_inq_varnatts", nc.attribute_count) &&
      shared->find("nc_inq_attname", nc.attribute_name) &&
      shared->find("nc_inq_att", nc.attribute) && shared->find("nc_get_att", nc.read_attribute) &&
      shared->find("nc_get_vara", nc.read) && shared->find("nc_free_string", nc.free_strings) &&
      shared->find("nc_inq_var_chunking", nc.chunking) &&
      shared->find("nc_set_var_chunk_cache", nc.set_cache) &&
      shared->find("nc_inq_user_type", nc.user_type) &&
      shared->find("nc_inq_enum_member", nc.enum_member);
  if (complete) return nc;
  return core::make_error(core::ErrorCode::unsupported, "libnetcdf is too old; install netCDF-C 4");
}

/// A NetCDF-4 file can link to other files of this machine, which must not be read.
void allow_one_more_descriptor() {
  const int lowest_free = ::dup(STDERR_FILENO);
  ::close(lowest_free);
  const rlimit one_more{static_cast<rlim_t>(lowest_free) + 1, static_cast<rlim_t>(lowest_free) + 1};
  ::setrlimit(RLIMIT_NOFILE, &one_more);
}

class FileWalk {
 public:
  FileWalk(const Library& library, BlockWriter& out, std::uint64_t most_bytes,
           std::set<std::string>& unread)
      : nc_(library), out_(out), bytes_left_(most_bytes), unread_(unread) {}

  /// Everything by name: the order of definition is no content.
  Result<void> read_group(int group, const std::string& path, int depth) {
    const std::string own = path.empty() ? "/" : path;
    if (depth > 100) return damaged_part(own, "groups are nested more than 100 deep");
    if (auto done = read_dimensions(group, own); !done) return done;
    if (auto done = read_attributes(group, global, own); !done) return done;
    int count = 0;
    if (const int status = nc_.variable_count(group, &count)) return failed(own, status);
    std::map<std::string, int> ids;
    Name name{};
    for (int id = 0; id < count; ++id) {
      const int status = nc_.variable(group, id, name.data(), nullptr, nullptr, nullptr, nullptr);
      if (status != 0) return failed(own, status);
      ids[name.data()] = id;
    }
    for (const auto& [variable, id] : ids) {
      if (auto done = read_variable(group, id, path + '/' + variable); !done) return done;
    }
    if (const int status = nc_.groups(group, &count, nullptr)) return failed(own, status);
    std::vector<int> groups(static_cast<std::size_t>(count));
    if (const int status = nc_.groups(group, &count, groups.data())) return failed(own, status);
    ids.clear();
    for (const int id : groups) {
      if (const int status = nc_.group_name(id, name.data())) return failed(own, status);
      ids[name.data()] = id;
    }
    for (const auto& [inner, id] : ids) {
      if (auto done = read_group(id, path + '/' + inner, depth + 1); !done) return done;
    }
    return {};
  }

 private:
  [[nodiscard]] core::Error failed(const std::string& part, int status) const {
    return damaged_part(part, nc_.message(status));
  }

  Result<void> read_dimensions(int group, const std::string& part) {
    int count = 0;
    if (const int status = nc_.dimension_ids(group, &count, nullptr, 0))
      return failed(part, status);
    std::vector<int> ids(static_cast<std::size_t>(count));
    if (const int status = nc_.dimension_ids(group, &count, ids.data(), 0))
      return failed(part, status);
    std::map<std::string, std::size_t> lengths;
    for (const int id : ids) {
      Name name{};
      std::size_t length = 0;
      if (const int status = nc_.dimension(group, id, name.data(), &length))
        return failed(part, status);
      lengths[name.data()] = length;
    }
    std::string text = "a group\n";
    for (const auto& [name, length] : lengths) text += name + " = " + std::to_string(length) + '\n';
    out_.section(part, text);
    return {};
  }

  /// An enumeration is read as its base type, after its members.
  Result<int> plain_type(int group, int type, const std::string& part) {
    unread_.erase(part);
    int kind = enum_class;
    int base = type;
    std::size_t members = 0;
    if (type > string_type) nc_.user_type(group, type, nullptr, nullptr, &base, &members, &kind);
    if (kind != enum_class || base < 1 || base > string_type)
      return damaged_part(part, unsupported_type);
    for (std::size_t i = 0; i < members; ++i) {
      Name name{};
      std::uint64_t value = 0;
      nc_.enum_member(group, type, static_cast<int>(i), name.data(), &value);
      out_.section(part, std::string(name.data()) + " = " + std::to_string(value));
    }
    return base;
  }

  static const ValueType& value_type(int type) {
    return value_types.at(static_cast<std::size_t>(type - 1));
  }

  /// The values are in the writer's buffer.
  void send_values(const std::string& part, int type, std::size_t count) {
    if (type == char_type) return out_.text(part, std::string(out_.buffer(), count));
    if (type != string_type) return out_.numbers(part, value_type(type).number, count);
    auto* const strings = reinterpret_cast<char**>(out_.buffer());
    std::string lines;
    for (std::size_t i = 0; i < count; ++i) {
      lines.append(strings[i] == nullptr ? "" : strings[i]).append("\0\n", 2);
    }
    nc_.free_strings(count, strings);
    out_.text(part, lines);
  }

  Result<void> read_attribute(int group, int id, const std::string& name, const std::string& part) {
    int stored = 0;
    std::size_t count = 0;
    if (const int status = nc_.attribute(group, id, name.c_str(), &stored, &count))
      return failed(part, status);
    if (is_history(name, part.starts_with("/@")) && (stored == char_type || stored == string_type))
      return {};
    const auto type = plain_type(group, stored, part);
    if (!type) return type.error();
    if (count > BlockWriter::block_bytes / size_of(value_type(*type).number)) {
      return damaged_part(part, "the attribute is larger than 1 MiB");
    }
    out_.section(part, value_type(*type).name);
    if (const int status = nc_.read_attribute(group, id, name.c_str(), out_.buffer()))
      return failed(part, status);
    send_values(part, *type, count);
    return {};
  }

  Result<void> read_attributes(int group, int id, const std::string& path) {
    int count = 0;
    if (const int status = nc_.attribute_count(group, id, &count)) return failed(path, status);
    std::vector<std::string> names;
    for (int i = 0; i < count; ++i) {
      Name name{};
      if (const int status = nc_.attribute_name(group, id, i, name.data()))
        return failed(path, status);
      names.emplace_back(name.data());
    }
    std::sort(names.begin(), names.end());
    for (const std::string& name : names) {
      if (auto done = read_attribute(group, id, name, path + '@' + name); !done) return done;
    }
    return {};
  }

  /// Row-major order, so that chunking does not matter, unless that would overflow the cache.
  Extent block_of(int group, int id, const Extent& size, std::size_t value_bytes) const {
    int storage = 1;
    std::vector<std::size_t> sizes(size.size() + 1);
    Extent chunk;
    if (nc_.chunking(group, id, &storage, sizes.data()) == 0 && storage == 0 && !size.empty()) {
      // A row-major walk needs all chunks along the dimensions after the first thick one.
      Extent layer = size;
      for (std::size_t i = 0; i < size.size() && (i == 0 || sizes[i - 1] == 1); ++i)
        layer[i] = sizes[i];
      if (array_bytes(layer, value_bytes) > cache_bytes)
        chunk.assign(sizes.begin(), sizes.end() - 1);
    }
    return block_for(size, chunk, {}, value_bytes, BlockWriter::block_bytes);
  }

  Result<void> read_values(int group, int id, int type, const Extent& size, const std::string& part,
                           const std::string& dimensions) {
    const std::size_t value_bytes = size_of(value_type(type).number);
    if (array_bytes(size, value_bytes) > bytes_left_) {
      return damaged_part(part, "the file is truncated, or declares more values than it can hold");
    }
    bytes_left_ -= array_bytes(size, value_bytes);
    const Extent block = block_of(group, id, size, value_bytes);
    out_.array(part, value_type(type).name + dimensions, size, block);
    nc_.set_cache(group, id, cache_bytes, 4133, 1);
    for (BlockWalk walk(size, block); walk.has_block(); walk.advance()) {
      std::vector<std::size_t> start(walk.start().begin(), walk.start().end());
      std::vector<std::size_t> count(walk.count().begin(), walk.count().end());
      start.push_back(0);  // a scalar needs an address too
      count.push_back(1);
      if (const int status = nc_.read(group, id, start.data(), count.data(), out_.buffer()))
        return failed(part, status);
      send_values(part, type, walk.elements());
    }
    nc_.set_cache(group, id, 1, 1, 1);  // each variable has a cache of its own
    return {};
  }

  Result<void> read_variable(int group, int id, const std::string& part) {
    int stored = 0;
    int rank = 0;
    nc_.variable(group, id, nullptr, &stored, &rank, nullptr, nullptr);
    if (rank < 0 || static_cast<std::size_t>(rank) > most_dimensions) {
      return damaged_part(part, "the variable has more than 1024 dimensions");
    }
    std::vector<int> ids(static_cast<std::size_t>(rank));
    if (const int status = nc_.variable(group, id, nullptr, nullptr, nullptr, ids.data(), nullptr))
      return failed(part, status);
    const auto type = plain_type(group, stored, part);
    if (!type) return type.error();
    Extent size;
    std::string dimensions;
    for (const int dimension : ids) {
      Name name{};
      std::size_t length = 0;
      if (const int status = nc_.dimension(group, dimension, name.data(), &length))
        return failed(part, status);
      size.push_back(length);
      dimensions.append(" ").append(name.data());
    }
    if (auto done = read_values(group, id, *type, size, part, dimensions); !done) return done;
    return read_attributes(group, id, part);
  }

  const Library& nc_;
  BlockWriter& out_;
  std::uint64_t bytes_left_;
  std::set<std::string>& unread_;
};

}  // namespace netcdf

core::Result<ContentReader> netcdf_reader() {
  static const core::Result<netcdf::Library> library = netcdf::load();
  if (!library) return library.error();
  return ContentReader([](const ResultFile& file, BlockWriter& out) -> core::Result<void> {
    char first = 0;
    const bool is_classic = ::pread(file.descriptor.get(), &first, 1, 0) == 1 && first == 'C';
    auto unread = is_classic ? std::set<std::string>() : parts_of_unusual_type(file);
    netcdf::allow_one_more_descriptor();
    int root = 0;
    std::size_t buffer_bytes = std::size_t{256} << 10;
    if (const int status = library->open(descriptor_path(file).c_str(), 0, &buffer_bytes, &root)) {
      return damaged_part("header", library->message(status));
    }
    const std::uint64_t most_bytes = is_classic ? file.size : most_inflated_bytes(file);
    auto done = netcdf::FileWalk(*library, out, most_bytes, unread).read_group(root, "", 0);
    if (done && !unread.empty()) return damaged_part(*unread.begin(), netcdf::unsupported_type);
    return done;
  });
}

}  // namespace nexa::verify::compare
