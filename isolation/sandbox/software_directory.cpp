#include "isolation/sandbox/software_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "formats/job/software_rules.hpp"

namespace nexa::isolation {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t most_software_files = 1'000'000;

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

core::Result<core::Digest> software_listing_digest(const std::string& directory,
                                                   const std::string& name, bool is_precise) {
  std::vector<std::string> lines;
  std::error_code error;
  fs::recursive_directory_iterator at(directory, fs::directory_options::skip_permission_denied,
                                      error);
  for (; !error && at != fs::recursive_directory_iterator(); at.increment(error)) {
    struct stat status {};
    if (::lstat(at->path().c_str(), &status) != 0 || S_ISDIR(status.st_mode)) continue;
    if (lines.size() == most_software_files) {
      return software_refused(name, fmt::format("has more than {} files", most_software_files),
                              "specify the subdirectories that the job needs");
    }
    lines.push_back(fmt::format("{} {} {}", at->path().native().substr(directory.size() + 1),
                                status.st_size, status.st_mtim.tv_sec));
    if (is_precise) lines.back() += fmt::format(".{:09}", status.st_mtim.tv_nsec);
  }
  if (error) return software_unreadable(name, error.value());
  std::sort(lines.begin(), lines.end());
  std::string listing;
  for (const std::string& line : lines) listing.append(line).push_back('\n');
  return base::sha256(listing);
}

}  // namespace nexa::isolation
