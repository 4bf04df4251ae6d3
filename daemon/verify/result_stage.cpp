#include "daemon/verify/result_stage.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <variant>
#include <vector>

#include "base/os/posix_file.hpp"
#include "isolation/sandbox/job_stage.hpp"
#include "validator/compare/comparator.hpp"

namespace nexa::daemon {
namespace {

namespace fs = std::filesystem;
using core::Result;

bool program_compares(const Examination& examination) {
  return std::any_of(
      examination.outputs.begin(), examination.outputs.end(), [](const core::JobOutput& output) {
        const auto read = validator::compare::parse_comparator(output.comparator);
        return read && std::holds_alternative<validator::compare::ScriptParameters>(*read);
      });
}

/// Lets everybody read what is in a folder that nobody else can reach. Of modes only the owner's
/// are part of a result.
Result<void> make_readable(const std::string& folder) {
  std::error_code error;
  const auto open_up = [&](const fs::path& path, fs::file_type kind) {
    using fs::perms;
    perms more = perms::none;
    if (kind == fs::file_type::directory) {
      more = perms::group_read | perms::others_read | perms::group_exec | perms::others_exec;
    } else if (kind == fs::file_type::regular) {
      more = perms::group_read | perms::others_read;
    }
    if (more != perms::none) fs::permissions(path, more, fs::perm_options::add, error);
  };
  open_up(folder, fs::file_type::directory);
  for (auto it = fs::recursive_directory_iterator(folder, error);
       !error && it != fs::recursive_directory_iterator(); it.increment(error)) {
    open_up(it->path(), it->symlink_status().type());
  }
  if (error) return base::system_error("give comparators access to", folder, error.value());
  return {};
}

}  // namespace

Result<ResultStage> ResultStage::enter(const Examination& examination) {
  ResultStage stage;
  if (::geteuid() != 0 || !program_compares(examination)) return stage;
  std::vector<std::string> folders{examination.folder};
  for (const EarlierResult& earlier : examination.earlier) folders.push_back(earlier.folder);
  isolation::StagePlan plan;
  for (const std::string& folder : folders) {
    const std::string outputs = folder + "/outputs";
    std::error_code ignored;
    if (!fs::is_directory(outputs, ignored)) continue;  // what is declared there may be optional
    if (auto done = make_readable(outputs); !done) return done.error();
    plan.inputs.push_back({.name = folder, .path = outputs});
    plan.used.push_back(folder);
  }
  // The programs themselves are read from here too.
  for (const core::JobOutput& output : examination.outputs) {
    const auto read = validator::compare::parse_comparator(output.comparator);
    const auto* script = read ? std::get_if<validator::compare::ScriptParameters>(&*read) : nullptr;
    if (script != nullptr) plan.used.push_back(script->path);
  }
  const auto made = isolation::JobStage::enter(plan);
  if (!made) return made.error();
  for (const isolation::JobStage::Binding& binding : made->bindings()) {
    constexpr std::string_view inside = "/input/";
    if (!binding.inside.starts_with(inside)) continue;
    stage.places_[binding.inside.substr(inside.size())] = binding.source;
  }
  return stage;
}

std::string ResultStage::outputs_of(const std::string& folder) const {
  const auto place = places_.find(folder);
  return place == places_.end() ? folder + "/outputs" : place->second;
}

}  // namespace nexa::daemon
