#include <string>
#include <string_view>
#include <vector>

#include "base/text/source.hpp"
#include "base/tree/tree_walk.hpp"

namespace nexa::base {
namespace {

using core::Result;

std::vector<std::string_view> parts_of_path(std::string_view path) {
  std::vector<std::string_view> parts;
  while (!path.empty()) {
    const std::size_t slash = std::min(path.find('/'), path.size());
    const std::string_view part = path.substr(0, slash);
    if (!part.empty() && part != ".") parts.push_back(part);
    path.remove_prefix(std::min(slash + 1, path.size()));
  }
  return parts;
}

std::string joined(const std::vector<std::string_view>& parts) {
  std::string path;
  for (const std::string_view part : parts) {
    if (!path.empty()) path += '/';
    path += part;
  }
  return path;
}

}  // namespace

Result<TreePaths> normal_tree_paths(const std::vector<std::string>& paths) {
  TreePaths normal;
  for (const std::string& path : paths) {
    const std::vector<std::string_view> parts = parts_of_path(path);
    std::string problem = name_problem(path);
    if (path.empty()) problem = "is empty";
    if (path.starts_with('/')) problem = "is absolute";
    for (const std::string_view part : parts) {
      if (part == "..") problem = "contains '..'";
    }
    if (!problem.empty()) {
      return core::make_error(
          core::ErrorCode::invalid_argument, "output " + in_quotes(path) + " " + problem,
          "specify a file or directory inside the working directory, such as 'out/a.csv'");
    }
    normal.insert(joined(parts));
  }
  return normal;
}

bool is_at_or_below(const TreePaths& paths, std::string_view name) {
  if (paths.contains(std::string_view{})) return true;
  for (std::size_t end = name.find('/'); end < name.size(); end = name.find('/', end + 1)) {
    if (paths.contains(name.substr(0, end))) return true;
  }
  return paths.contains(name);
}

std::string name_problem(std::string_view name) {
  while (!name.empty()) {
    const std::size_t length = utf8_length(name);
    if (length == 0) return "is not valid UTF-8";
    if (name[0] == '\t' || is_control(name.substr(0, length)))
      return "contains a control character";
    name.remove_prefix(length);
  }
  return {};
}

std::string link_problem(const TreePaths& paths, std::string_view name, std::string_view target) {
  if (std::string problem = name_problem(target); !problem.empty()) return problem;
  if (target.starts_with('/')) return "is absolute";
  std::vector<std::string_view> place = parts_of_path(name);
  place.pop_back();  // a link leads on from its folder
  bool went_down = false;
  for (const std::string_view part : parts_of_path(target)) {
    if (part != "..") {
      went_down = true;
      place.push_back(part);
      continue;
    }
    if (went_down) return "has '..' after a named component";
    if (place.empty()) return "points outside the directory";
    place.pop_back();
  }
  if (!is_at_or_below(paths, joined(place))) return "points to a path that is not an output";
  return {};
}

}  // namespace nexa::base
