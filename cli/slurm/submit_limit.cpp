#include "cli/slurm/submit_limit.hpp"

#include <fmt/format.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <sstream>

#include "base/os/run_program.hpp"
#include "core/model/job_description.hpp"

namespace nexa::cli {
namespace {

/// Consumes the number at the start of the text, if there is one.
std::optional<std::uint64_t> take_count(std::string_view& text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{}) return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return number;
}

bool take_mark(std::string_view& text, char mark) {
  if (!text.starts_with(mark)) return false;
  text.remove_prefix(1);
  return true;
}

/// Lowers `left` by a limit that is written as `LIMIT(USED)`.
void apply_limit(std::string_view text, std::optional<std::uint64_t>& left) {
  const auto limit = take_count(text);
  if (!limit) return;
  const std::uint64_t used = take_mark(text, '(') ? take_count(text).value_or(0) : 0;
  left = std::min(left.value_or(UINT64_MAX), *limit - std::min(*limit, used));
}

}  // namespace

std::uint64_t array_size(std::string_view array) {
  std::uint64_t size = 0;
  take_mark(array, '[');
  do {
    const std::uint64_t first = take_count(array).value_or(0);
    const std::uint64_t last = take_mark(array, '-') ? take_count(array).value_or(first) : first;
    const std::uint64_t step = take_mark(array, ':') ? take_count(array).value_or(1) : 1;
    size += (last - std::min(first, last)) / std::max<std::uint64_t>(step, 1) + 1;
  } while (take_mark(array, ','));
  return size;
}

std::optional<std::uint64_t> jobs_left(const std::string& assoc_mgr, const std::string& user,
                                       const std::string& account, const std::string& qos) {
  std::optional<std::uint64_t> left;
  std::optional<std::uint64_t> left_in_qos;
  std::istringstream lines(assoc_mgr);
  for (std::string line; std::getline(lines, line);) {
    const auto value = [&line](const char* name) { return core::value_in_request(line, name); };
    const bool is_own =
        value("UserName").starts_with(user + '(') &&
        (account.empty() ? value("DefAssoc") == "Yes" : value("Account") == account);
    if (is_own) {
      apply_limit(value("MaxSubmitJobs"), left);
      apply_limit(value("GrpSubmitJobs"), left);
    }
    if (!value("QOS").starts_with((qos.empty() ? "normal" : qos) + '(')) continue;
    const std::size_t users = std::min(line.find("User Limits"), line.size());
    const std::size_t own = std::min(line.find(user + '(', users), line.size());
    apply_limit(core::value_in_request(std::string_view(line).substr(own), "MaxSubmitJobsPU"),
                left_in_qos);
  }
  return left_in_qos ? left_in_qos : left;  // a QOS overrides the association
}

core::Result<void> check_submit_limit(const SlurmJob& job) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): this command has one thread.
  const passwd* const user = ::getpwuid(::getuid());
  if (user == nullptr) return {};
  const std::string name = user->pw_name;
  const auto limits = base::run_program(
      {.words = {"scontrol", "--oneliner", "show", "assoc_mgr", "flags=assoc,qos", "users=" + name},
       .folder = {},
       .longest = core::seconds(1)});
  const auto left =
      limits ? jobs_left(*limits, name, job.wish("SBATCH_ACCOUNT"), job.wish("SBATCH_QOS"))
             : std::nullopt;
  // Slurm itself refuses more.
  if (left != array_size(job.wish("SBATCH_ARRAY"))) return {};
  return core::make_error(
      core::ErrorCode::refused,
      fmt::format("MaxSubmitJobs leaves you room for {}, and then none for a replica",
                  *left == 1 ? "1 job" : fmt::format("{} jobs", *left)),
      "a verified job and its replicas all count; submit fewer tasks, or wait until a job has "
      "ended");
}

}  // namespace nexa::cli
