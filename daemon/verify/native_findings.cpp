#include "daemon/verify/native_findings.hpp"

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "daemon/tasks/task_builder.hpp"
#include "isolation/native/changes.hpp"
#include "isolation/native/file_list.hpp"

namespace nexa::daemon {

namespace {

using Json = nlohmann::ordered_json;

}  // namespace

Json compared_files(const std::string& outputs) {
  constexpr std::size_t most_names = 50;
  std::set<std::string> names;
  if (const auto files = isolation::native::list_files(outputs)) {
    for (const auto& [name, entry] : *files) {
      if (entry.kind == isolation::native::FileKind::file) names.insert(name);
    }
  }
  names.erase(isolation::native::digests_name);
  std::ifstream digests(outputs + '/' + isolation::native::digests_name);
  for (std::string line; std::getline(digests, line);)
    names.insert(line.substr(0, line.rfind(": ")));
  Json json{{"files", Json::array()}, {"file_count", names.size()}};
  for (const std::string& name : names) {
    if (json["files"].size() < most_names) json["files"].push_back(name);
  }
  return json;
}

Json printed_differences(const std::string& first, const std::string& second) {
  constexpr std::size_t most_lines = 10;
  constexpr std::size_t longest_line = 200;
  const bool order_differs = first != second && isolation::native::sorted_lines(first) ==
                                                    isolation::native::sorted_lines(second);
  Json lines = Json::array();
  std::uint64_t differing = 0;
  std::istringstream left(first);
  std::istringstream right(second);
  for (std::uint64_t number = 1; !order_differs && (left || right); ++number) {
    std::string one;
    std::string other;
    std::getline(left, one);
    std::getline(right, other);
    if (one == other || ++differing > most_lines) continue;
    lines.push_back(
        {{"line", number},
         {"texts", Json::array({one.substr(0, longest_line), other.substr(0, longest_line)})}});
  }
  return {{"differing_lines", differing},
          {"order_differs", order_differs},
          {"truncated", std::max(first.size(), second.size()) >= protocol::native_log_bytes},
          {"lines", std::move(lines)}};
}

}  // namespace nexa::daemon
