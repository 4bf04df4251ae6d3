#include "isolation/native/bookkeeping.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <cstddef>

namespace nexa::isolation::native {
namespace {

const std::vector<std::string> cache_patterns{".cache",
                                              "__pycache__",
                                              ".nv",
                                              ".triton",
                                              ".cupy",
                                              ".ccache",
                                              ".lmod.d",
                                              ".fontconfig",
                                              ".config/matplotlib",
                                              ".ipython",
                                              ".java",
                                              ".matlab",
                                              ".npm",
                                              ".keras",
                                              ".julia/compiled",
                                              ".julia/logs",
                                              ".apptainer",
                                              ".singularity",
                                              ".conda/environments.txt",
                                              ".local/share/jupyter/runtime",
                                              ".bash_history",
                                              ".python_history",
                                              ".wget-hsts",
                                              ".parallel",
                                              ".mcrCache*",
                                              ".MathWorks",
                                              ".pytensor",
                                              ".astropy",
                                              ".pki",
                                              ".Xauthority*",
                                              ".ssh/known_hosts*",
                                              "/run/user"};

/// These hold locks or the state of one run, and never a result.
const std::vector<std::string> record_patterns{".git/index",
                                               ".git/logs",
                                               ".git/modules/*/index",
                                               ".git/worktrees/*/index",
                                               ".snakemake",
                                               ".nextflow",
                                               ".nextflow.log*",
                                               ".command.trace",
                                               ".command.err",
                                               ".command.log",
                                               ".pytest_cache",
                                               ".mypy_cache",
                                               ".ipynb_checkpoints",
                                               ".Rhistory",
                                               ".nfs*"};

/// Where a match in the absolute `path` ends, beyond its first `skipped` bytes; 0 if none does.
std::size_t end_of_match(const std::string& path, std::size_t skipped,
                         const std::vector<std::string>& patterns) {
  for (const std::string& pattern : patterns) {
    const bool is_absolute = pattern.starts_with('/');
    for (std::size_t slash = 0; slash != std::string::npos;
         slash = is_absolute ? std::string::npos : path.find('/', slash + 1)) {
      const char* const glob = pattern.c_str() + (is_absolute ? 1 : 0);
      if (::fnmatch(glob, path.c_str() + slash + 1, FNM_PATHNAME | FNM_LEADING_DIR) != 0) continue;
      std::size_t end = slash;
      for (auto names = std::count(pattern.begin() + 1, pattern.end(), '/'); names >= 0; --names) {
        end = std::min(path.find('/', end + 1), path.size());
      }
      if (end > skipped) return end;
    }
  }
  return 0;
}

}  // namespace

std::string cache_of(const std::string& path, const std::vector<std::string>& added) {
  if (!path.starts_with('/')) return {};
  const std::size_t end = end_of_match(path, 0, cache_patterns);
  return path.substr(0, end != 0 ? end : end_of_match(path, 0, added));
}

bool is_bookkeeping(const std::string& directory, const std::string& name,
                    const std::vector<std::string>& added) {
  const std::string path = directory + '/' + name;
  // A job that works inside a cache still has results.
  const auto matches = [&](const std::vector<std::string>& patterns) {
    return end_of_match(path, directory.size(), patterns) != 0;
  };
  return matches(cache_patterns) || matches(record_patterns) || matches(added);
}

bool is_bookkeeping_of(const std::string& working_directory, const std::string& path,
                       const std::vector<std::string>& added) {
  const std::string directory = path.starts_with(working_directory + '/') ? working_directory : "";
  return is_bookkeeping(directory, path.substr(directory.size() + 1), added);
}

}  // namespace nexa::isolation::native
