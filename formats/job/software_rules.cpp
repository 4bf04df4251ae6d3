#include "formats/job/software_rules.hpp"

#include <fmt/format.h>

#include <string>
#include <utility>

#include "base/text/source.hpp"

namespace nexa::formats::job {
namespace {

/// Leaves room for a prefix in the 1024 bytes that an attestation allows for a name.
constexpr std::size_t longest_software_path = 1000;

bool is_part_of_sandbox(std::string_view path) {
  for (const std::string_view whole : {"/dev", "/proc", "/sys", "/input", "/script", "/var/tmp"}) {
    if (is_within(path, whole)) return true;
  }
  return path == "/" || path == "/etc" || path == "/tmp" || path == "/var" || path == "/work";
}

}  // namespace

bool is_within(std::string_view path, std::string_view directory) {
  return path.starts_with(directory) &&
         (path.size() == directory.size() || path[directory.size()] == '/');
}

std::string_view software_path(std::string_view path) {
  if (path.size() > 1 && path.ends_with('/')) path.remove_suffix(1);
  return path;
}

std::optional<Problem> software_path_problem(std::string_view path) {
  path = software_path(path);
  const auto problem = [&](std::string_view what, std::string hint) {
    return Problem{{},
                   fmt::format("the software directory {} {}", base::in_quotes(path), what),
                   std::move(hint)};
  };
  if (!path.starts_with('/')) {
    return problem("is not an absolute path",
                   "write its full path on the nodes; '~' and variables are not expanded");
  }
  if (is_part_of_sandbox(path)) {
    return problem("would replace a part of the sandbox",
                   "name the directory that holds the software, such as /opt/NAME");
  }
  if (path.size() > longest_software_path) {
    return problem(fmt::format("is longer than {} bytes", longest_software_path), "");
  }
  if (path.find(':') != std::string_view::npos) {
    return problem("contains ':'", "such a directory cannot be added to PATH");
  }
  if (path_problem(path.substr(1))) {
    return problem("is not a plain path", "remove '.', '..', '//' and control characters");
  }
  return std::nullopt;
}

void check_software(const core::JobDescription& job, std::vector<Problem>& found) {
  if (job.container && !job.software.empty()) {
    found.push_back({{"/software", "/container"},
                     "the job has both 'software' and 'container'",
                     "a container job sees only its image; put the software into the image"});
  }
  for (std::size_t i = 0; i < job.software.size(); ++i) {
    const std::string_view path = software_path(job.software[i]);
    if (path.empty()) continue;
    const std::string where = fmt::format("/software/{}", i);
    if (auto problem = software_path_problem(job.software[i])) {
      found.push_back({{where}, std::move(problem->message), std::move(problem->hint)});
      continue;
    }
    for (std::size_t k = 0; k < i; ++k) {
      const std::string_view other = software_path(job.software[k]);
      if (other.empty() || (!is_within(path, other) && !is_within(other, path))) continue;
      found.push_back({{where},
                       fmt::format("the software directories {} and {} overlap",
                                   base::in_quotes(other), base::in_quotes(path)),
                       "keep the outer one"});
      break;
    }
  }
}

}  // namespace nexa::formats::job
