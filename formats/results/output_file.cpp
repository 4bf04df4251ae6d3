#include "formats/results/output_file.hpp"

#include <fcntl.h>
#include <hdf5.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <utility>

#include "formats/results/table.hpp"

namespace nexa::formats::hdf5 {
namespace {

using core::Error;
using core::ErrorCode;
using core::Result;

/// The library would lock the file only after it has cut off what another process wrote. The caller
/// holds a lock already.
bool disable_locking([[maybe_unused]] const Handle& access) {
#if H5_VERSION_GE(1, 12, 1) || (H5_VERS_MINOR == 10 && H5_VERS_RELEASE >= 7)
  return H5Pset_file_locking(access.get(), false, true) >= 0;
#else
  return ::setenv("HDF5_USE_FILE_LOCKING", "FALSE", 1) == 0;
#endif
}

Result<Handle> create_file(const std::string& path) {
  const Handle creation(H5Pcreate(H5P_FILE_CREATE));
  const Handle access(H5Pcreate(H5P_FILE_ACCESS));
  // The older file format has no room for an attribute of more than 64 KiB, such as a long
  // configuration.
  const bool set = H5Pset_obj_track_times(creation.get(), false) >= 0 &&
                   H5Pset_libver_bounds(access.get(), H5F_LIBVER_V18, H5F_LIBVER_V18) >= 0 &&
                   disable_locking(access);
  if (!set) return last_error("set up the file");
  Handle file(H5Fcreate(path.c_str(), H5F_ACC_TRUNC, creation.get(), access.get()));
  if (!file.is_valid()) return last_error("create the file");
  return file;
}

/// HDF5 has no call that waits for the disk.
Result<void> sync_file(const std::string& path) {
  const base::FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.is_open() || ::fsync(file.get()) != 0) return base::system_error("write", path, errno);
  return {};
}

}  // namespace

Error OutputFile::located(const Error& error) const {
  const std::string& path = partial.path();
  return Error{.code = error.code,
               .message = "cannot write '" + path + "': " + error.message,
               .hint = "check the free space and the permissions of its directory",
               .where = {.file = path, .line = 0, .column = 0}};
}

Result<OutputFile> OutputFile::create(const std::string& path) {
  prepare_library();
  Result<base::PartialPath> partial = base::PartialPath::choose(path);
  if (!partial) return std::move(partial).error();
  if (partial->is_direct()) {
    return Error{
        .code = ErrorCode::unsupported,
        .message = "cannot write HDF5 to '" + path + "': not a regular file",
        .hint = "specify a regular file; only CSV and JSON can be written to a pipe or device",
        .where = {.file = path, .line = 0, .column = 0}};
  }
  OutputFile output{std::move(*partial), {}};
  // The library opens files by name only, so this makes one that it may then fill.
  Result<base::FileDescriptor> made = output.partial.open();
  if (!made) return std::move(made).error();
  Result<Handle> created = create_file(output.partial.writable());
  if (!created) return output.located(created.error());
  output.file = std::move(*created);
  return output;
}

Result<void> OutputFile::commit(bool complete) {
  if (const auto done = set_flag(file, "complete", complete); !done) return located(done.error());
  if (H5Fflush(file.get(), H5F_SCOPE_GLOBAL) < 0 || !file.close())
    return located(last_error("flush and close the file"));
  if (auto done = sync_file(partial.writable()); !done) return done;
  return partial.commit();
}

std::string format_of_file(const std::string& path) {
  prepare_library();
  const Handle access(H5Pcreate(H5P_FILE_ACCESS));
  if (!disable_locking(access)) return {};
  const Handle file(H5Fopen(path.c_str(), H5F_ACC_RDONLY, access.get()));
  const Handle attribute(file.is_valid() ? H5Aopen(file.get(), "format", H5P_DEFAULT) : -1);
  if (!attribute.is_valid()) return {};
  const Handle type(H5Aget_type(attribute.get()));
  const Handle space(H5Aget_space(attribute.get()));
  std::array<char, 64> text{};
  const bool is_read =
      H5Tget_class(type.get()) == H5T_STRING && H5Tis_variable_str(type.get()) == 0 &&
      H5Tget_size(type.get()) < text.size() && H5Sget_simple_extent_npoints(space.get()) == 1 &&
      H5Aread(attribute.get(), type.get(), text.data()) >= 0;
  return is_read ? text.data() : "";
}

}  // namespace nexa::formats::hdf5
