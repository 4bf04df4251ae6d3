#include "daemon/verify/rounding_comparison.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <system_error>

#include "base/os/read_file.hpp"
#include "daemon/state/printed_difference.hpp"
#include "daemon/verify/result_stage.hpp"
#include "isolation/native/changes.hpp"
#include "verify/compare/diagnosis/diagnosis.hpp"

namespace nexa::daemon {
namespace {

bool can_anybody_enter(std::filesystem::path directory) {
  for (std::error_code error; directory.has_relative_path(); directory = directory.parent_path()) {
    const auto mode = std::filesystem::status(directory, error).permissions();
    if (error || (mode & std::filesystem::perms::others_exec) == std::filesystem::perms::none) {
      return false;
    }
  }
  return true;
}

/// The list of a native job's changes that were not uploaded, without sizes and digests.
std::string names_of_large_files(const std::string& outputs) {
  constexpr std::size_t longest_list = std::size_t{64} << 20;
  const std::string list =
      base::read_file(outputs + '/' + isolation::native::digests_name, longest_list)
          .value_or(std::string());
  std::string names;
  for (std::string_view rest = list; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    const bool has_digest = line.find(" bytes, sha256 ") != std::string_view::npos;
    names.append(has_digest ? line.substr(0, line.rfind(": ")) : line).push_back('\n');
  }
  return names;
}

enum class Distance : std::uint8_t { far, rounding, doubtful, unknown };

Distance distance_between(const Examination& examination, const std::string& own,
                          const std::string& other, bool is_of_other_class) {
  using verify::compare::Closeness;
  const auto closeness_under = [&](const std::vector<core::JobOutput>& outputs) {
    return verify::compare::closeness_of(outputs, own, other, workplace_of(examination));
  };
  std::vector<core::JobOutput> outputs = examination.outputs;
  const Closeness closeness = closeness_under(outputs);
  if (closeness == Closeness::rounding) return Distance::rounding;
  // That blames nobody and confirms nothing, so a node of the same class has to repeat the result.
  if (closeness == Closeness::doubtful && is_of_other_class) return Distance::doubtful;
  // Of a native job's large files nexad has only the digests. A vote within one class then decides.
  const std::string large =
      is_of_other_class && !examination.hosts.empty() ? names_of_large_files(own) : "";
  if (large.empty() || large != names_of_large_files(other)) return Distance::far;
  outputs.push_back({.path = isolation::native::digests_name, .optional = true, .compare = false});
  return closeness_under(outputs) == Closeness::far ? Distance::far : Distance::unknown;
}

}  // namespace

verify::compare::Workplace workplace_of(const Examination& examination) {
  verify::compare::Workplace workplace(examination.folder);
  workplace.hosts = examination.hosts;
  for (const isolation::SoftwareDirectory& software : examination.software) {
    const auto opened = isolation::open_software(software, {examination.folder});
    if (opened && (::geteuid() != 0 || can_anybody_enter(opened->real_path))) {
      workplace.software.push_back(software.path);
    }
  }
  return workplace;
}

void mark_rounding(const Examination& examination, const ResultStage& stage, Examined& examined) {
  std::map<std::pair<core::Digest, bool>, Distance> distances;
  for (const EarlierResult& earlier : examination.earlier) {
    auto known =
        std::find_if(examined.comparisons.begin(), examined.comparisons.end(),
                     [&](const ResultComparison& one) { return one.other == earlier.replica; });
    const bool is_known = known != examined.comparisons.end();
    if (earlier.digest == examined.digest || earlier.run.is_experiment() ||
        examination.run.is_experiment() ||
        (is_known && (known->equal || known->is_rounding || known->reason == printed_difference))) {
      continue;
    }
    const auto [distance, is_new] =
        distances.try_emplace({earlier.digest, earlier.is_of_other_class});
    if (is_new) {
      distance->second =
          distance_between(examination, stage.outputs_of(examination.folder),
                           stage.outputs_of(earlier.folder), earlier.is_of_other_class);
    }
    if (distance->second == Distance::far) continue;
    ResultComparison& comparison = is_known ? *known : examined.comparisons.emplace_back();
    comparison.other = earlier.replica;
    comparison.is_rounding = true;
    comparison.is_unjudged = distance->second != Distance::rounding;
    if (!comparison.reason.empty() && !comparison.is_unjudged) continue;
    comparison.reason = distance->second == Distance::doubtful
                            ? "unlike host classes; the difference may be rounding"
                        : comparison.is_unjudged
                            ? "unlike host classes; large files were compared only by digest"
                            : "they differ only by rounding";
  }
}

}  // namespace nexa::daemon
