#include "isolation/sandbox/software_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "formats/job/software_rules.hpp"

namespace nexa::isolation {
namespace {

namespace fs = std::filesystem;

core::Error software_refused(const std::string& path, const std::string& why, std::string hint) {
  return core::make_error(core::ErrorCode::refused,
                          fmt::format("the software directory '{}' {}", path, why),
                          std::move(hint));
}

core::Error software_unreadable(const std::string& path, int error_number) {
  return software_refused(path,
                          "cannot be opened: " + std::generic_category().message(error_number),
                          "it must be a directory that exists on every node");
}

}  // namespace

core::Result<OpenSoftware> open_software(const SoftwareDirectory& software,
                                         const std::vector<std::string>& secrets) {
  std::error_code error;
  const fs::path real = fs::canonical(software.path, error);
  if (error) return software_unreadable(software.path, error.value());
  const fs::path allowed = fs::canonical(software.allowed, error);
  if (error || !formats::job::is_within(real.native(), allowed.native()) ||
      formats::job::software_path_problem(real.native())) {
    return software_refused(software.path, "links to a directory that is not allowed",
                            "specify the target of the link, if the cluster allows it");
  }
  for (const std::string& secret : secrets) {
    if (!formats::job::is_within(fs::weakly_canonical(secret, error).native(), real.native()))
      continue;
    return software_refused(software.path, "contains the state or the keys of nexad",
                            "specify the subdirectory that contains the software");
  }
  // O_NOFOLLOW: a user may have replaced a directory by a link since the check above.
  constexpr int flags = O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
  base::FileDescriptor at(::open(allowed.c_str(), flags));
  for (const fs::path& part : real.lexically_relative(allowed)) {
    if (!at.is_open() || part == ".") break;
    at = base::FileDescriptor(::openat(at.get(), part.c_str(), flags));
    struct stat status {};
    if (!at.is_open() || (::fstat(at.get(), &status) == 0 && (status.st_mode & S_IXOTH) != 0)) {
      continue;
    }
    return software_refused(software.path, "is not accessible to every user",
                            fmt::format("run 'chmod o+rx' on '{}'", part.string()));
  }
  if (!at.is_open()) return software_unreadable(software.path, errno);
  return OpenSoftware{.directory = std::move(at), .real_path = real.string()};
}

}  // namespace nexa::isolation
