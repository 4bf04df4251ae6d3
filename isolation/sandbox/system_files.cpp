#include "isolation/sandbox/system_files.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <initializer_list>
#include <string_view>
#include <system_error>

#include "base/os/posix_file.hpp"

namespace nexa::isolation {
namespace {

namespace fs = std::filesystem;

/// Names directly in /etc. A pattern has at most one `*`.
constexpr std::array software_config_patterns{
    // Languages and compilers
    "R", "octave*", "julia", "java", "java-*", "python*", "pypy*", "ipython", "perl", "php",
    "ruby*", "lua*", "tcltk", "mono", "erlang", "racket", "sbcl*", "ocamlfind.conf*", "fpc*.cfg",
    "gnucobol", "clang", "gdb", "groovy", "scala*",
    // Mathematics, science and parallel computing
    "scilab", "maxima", "gap", "gprc", "singular", "Macaulay2", "gnudatalanguage", "yorick", "ncbi",
    "emboss", "gmt", "openmpi", "mpich", "pmix", "ucx", "libibverbs.d", "OpenCL", "glvnd", "vulkan",
    // Plots, fonts and documents
    "matplotlibrc", "gnuplot", "fonts", "texmf", "ghostscript", "papersize", "paperspecs",
    "ImageMagick-*", "povray", "libreoffice", "groff", "enscript.cfg", "asciidoc", "docutils",
    "xml", "sgml",
    // Tables of the system
    "os-release", "debian_version", "lsb-release", "redhat-release", "ld.so.conf", "ld.so.conf.d",
    "locale.alias", "magic", "magic.mime", "mime.types", "protocols", "services", "terminfo",
    "crypto-policies"};

/// Single entries of directories that also hold credentials.
constexpr std::array software_config_paths{"maven/m2.conf", "maven/logging", "ssl/openssl.cnf",
                                           "pki/tls/openssl.cnf", "X11/rgb.txt"};

/// Credentials that can lie inside the directories above.
constexpr std::array credential_patterns{"*.password", "*.key", "*.keystore", ".netrc"};

template <std::size_t count>
bool matches_one_of(const std::array<const char*, count>& patterns, std::string_view name) {
  return std::any_of(patterns.begin(), patterns.end(), [&](std::string_view pattern) {
    const std::size_t star = pattern.find('*');
    if (star == std::string_view::npos) return name == pattern;
    return name.starts_with(pattern.substr(0, star)) &&
           name.substr(star).ends_with(pattern.substr(star + 1));
  });
}

std::vector<std::string> existing_directories(std::initializer_list<const char*> paths) {
  std::vector<std::string> found;
  for (const char* const path : paths) {
    struct stat status {};
    const bool is_public = ::stat(path, &status) == 0 && S_ISDIR(status.st_mode) &&
                           (status.st_mode & (S_IROTH | S_IXOTH)) == (S_IROTH | S_IXOTH);
    if (is_public) found.emplace_back(path);
  }
  return found;
}

/// Creates a directory that every user can read, whatever the umask is.
void create_public_directory(const fs::path& path, std::error_code& error) {
  if (!fs::exists(path.parent_path(), error)) create_public_directory(path.parent_path(), error);
  if (!error) fs::create_directory(path, error);
  if (!error) fs::permissions(path, fs::perms{0755}, error);
}

/// The file type of `path`, as in `st_mode`; zero for what jobs must not see.
mode_t public_file_type(const fs::path& path) {
  struct stat status {};
  if (::lstat(path.c_str(), &status) != 0) return 0;
  if (matches_one_of(credential_patterns, path.filename().native())) return 0;
  const mode_t needed = S_ISDIR(status.st_mode) ? S_IROTH | S_IXOTH : S_IROTH;
  const bool is_plain =
      S_ISDIR(status.st_mode) || S_ISREG(status.st_mode) || S_ISLNK(status.st_mode);
  return is_plain && (status.st_mode & needed) == needed ? status.st_mode & S_IFMT : 0;
}

bool is_public_tree(const fs::path& directory) {
  if (public_file_type(directory) != S_IFDIR) return false;
  std::error_code error;
  for (fs::recursive_directory_iterator at(directory, error);
       !error && at != fs::recursive_directory_iterator(); at.increment(error)) {
    if (public_file_type(at->path()) == 0) return false;
  }
  return !error;
}

void copy_if_public(const fs::path& from, const fs::path& to, std::error_code& error) {
  const mode_t type = public_file_type(from);
  if (type == S_IFLNK) {
    fs::copy_symlink(from, to, error);
  } else if (type == S_IFREG) {
    fs::copy_file(from, to, error);
  } else if (type == S_IFDIR) {
    create_public_directory(to, error);
    std::error_code unreadable;
    for (fs::directory_iterator at(from, unreadable);
         !error && !unreadable && at != fs::directory_iterator(); at.increment(unreadable)) {
      copy_if_public(at->path(), to / at->path().filename(), error);
    }
  }
  // A package upgrade can remove a file at any time.
  if (error == std::errc::no_such_file_or_directory) error.clear();
}

}  // namespace

std::vector<std::string> software_config_in(const std::string& etc) {
  std::vector<std::string> names;
  std::error_code error;
  for (fs::directory_iterator at(etc, error); !error && at != fs::directory_iterator();
       at.increment(error)) {
    const std::string name = at->path().filename().string();
    if (!matches_one_of(software_config_patterns, name)) continue;
    std::error_code dangling;
    const fs::perms mode = at->status(dangling).permissions();
    if (!dangling && (mode & fs::perms::others_read) != fs::perms::none) names.push_back(name);
  }
  for (const char* const path : software_config_paths) {
    if (fs::exists(fs::path(etc) / path, error)) names.emplace_back(path);
  }
  std::sort(names.begin(), names.end());
  return names;
}

core::Result<void> copy_software_config(const std::string& etc, const std::string& target,
                                        const MountDirectory& mount) {
  for (const std::string& name : software_config_in(etc)) {
    const fs::path to = fs::path(target) / name;
    std::error_code error;
    if (name.find('/') != std::string::npos) create_public_directory(to.parent_path(), error);
    // Configuration management often replaces these entries by links to a place outside /usr.
    std::error_code vanished;
    const fs::path from = fs::canonical(fs::path(etc) / name, vanished);
    if (vanished) continue;
    if (!error && is_public_tree(from)) {
      create_public_directory(to, error);
      if (!error && mount(from, to)) continue;
    }
    if (!error) copy_if_public(from, to, error);
    if (error) return base::system_error("copy into the sandbox", etc + '/' + name, error.value());
  }
  return {};
}

std::vector<std::string> software_data_directories() {
  return existing_directories({"/var/cache/fontconfig", "/var/lib/texmf", "/var/lib/ghostscript",
                               "/var/lib/ghc", "/var/lib/gems", "/var/lib/octave", "/var/lib/ocaml",
                               "/var/lib/sgml-base", "/var/lib/aspell", "/var/lib/ispell",
                               "/var/lib/dictionaries-common", "/var/lib/libreoffice"});
}

std::vector<std::string> topology_directories() {
  return existing_directories({"/sys/devices/system/cpu", "/sys/devices/system/node",
                               "/sys/bus/cpu/devices", "/sys/bus/node/devices", "/sys/kernel/mm"});
}

}  // namespace nexa::isolation
