#include "cli/slurm/check_directory.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <set>
#include <system_error>
#include <utility>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "base/os/posix_file.hpp"
#include "base/text/plain_text.hpp"
#include "cli/common/table.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/stage.hpp"
#include "protocol/file_mark.hpp"

namespace nexa::cli {
namespace {

namespace fs = std::filesystem;
namespace native = isolation::native;

bool must_run_again(const Answered& file) {
  const std::string outcome = text_in(file, "outcome");
  return outcome == "wrong" || outcome == "differs" || outcome == "derived";
}

/// As parameters of `check.files`, sorted by path.
core::Result<std::vector<Answered>> files_below(const fs::path& top) {
  std::vector<Answered> files;
  std::error_code error;
  fs::path last = top;
  for (fs::recursive_directory_iterator
           at(top, fs::directory_options::skip_permission_denied, error),
       end;
       !error && at != end; at.increment(error)) {
    last = at->path();
    if (last.filename() == native::stages_name) at.disable_recursion_pending();
    const native::FileEntry entry = native::entry_at(last);
    if (entry.kind != native::FileKind::file) continue;
    if (base::plain_line(last.native()) != last.native()) {
      return core::make_error(core::ErrorCode::unsupported,
                              "the name of '" + shown(last.native()) + "' is not plain UTF-8 text",
                              "ask for the job that has written it");
    }
    files.push_back(
        {{"path", last.native()}, {"bytes", entry.bytes}, {"modified_ns", entry.modified_ns}});
  }
  if (error) return base::system_error("list", last, error.value());
  std::ranges::sort(files, {},
                    [](const Answered& file) -> const Answered& { return file["path"]; });
  return files;
}

/// A file with a later time may only have been touched.
core::Result<bool> is_version_of_job(const Answered& file) {
  if (!file.contains("if_sha256_starts")) return true;
  const auto digest = base::sha256_file(text_in(file, "path"));
  if (!digest) return digest.error();
  return core::to_hex(*digest).starts_with(text_in(file, "if_sha256_starts"));
}

}  // namespace

core::Result<Answered> checked_files_in(protocol::Client& client, const std::string& directory) {
  std::error_code error;
  const fs::path top = fs::canonical(directory, error);
  const auto all = error ? base::system_error("list", directory, error.value()) : files_below(top);
  if (!all) return all.error();
  Answered files = Answered::array();
  std::set<std::pair<std::int64_t, std::string>> jobs;
  for (const auto& some : *all | std::views::chunk(protocol::most_asked_files)) {
    const auto known =
        client.call("check.files", Answered{{"files", std::ranges::to<std::vector>(some)}});
    if (!known) return known.error();
    for (Answered file : rows_in(known->result, "files")) {
      const auto is_same = is_version_of_job(file);
      if (!is_same) return is_same.error();
      if (!*is_same) continue;
      file.erase("if_sha256_starts");
      const fs::path name = fs::path(text_in(file, "path")).lexically_relative(top);
      file["path"] = (directory == "." ? name : directory / name).native();
      if (must_run_again(file))
        jobs.emplace(number_in(file, "ended_us").value_or(0), text_in(file, "job"));
      files.push_back(std::move(file));
    }
  }
  const std::size_t others = all->size() - files.size();
  return Answered{{"files", std::move(files)},
                  {"other_files", others},
                  {"run_again", jobs | std::views::values | std::ranges::to<std::vector>()}};
}

std::string checked_files_text(const Answered& answer, const GlobalOptions& options) {
  Table table({"FILE", "JOB", "OUTCOME", "REASON"});
  Answered files = rows_in(answer, "files");
  std::ranges::stable_partition(files.get_ref<Answered::array_t&>(), must_run_again);
  for (const Answered& file : files)
    table.add({cell(file, "path"), cell(file, "job"), cell(file, "outcome"), cell(file, "reason")});
  std::string text = table.text(options, 0);
  if (options.parsable || options.quiet) return text;
  text += "Files that no checked job has written: " + cell(answer, "other_files") + '\n';
  const auto jobs = member(answer, "run_again").get<std::vector<std::string>>();
  if (jobs.empty()) return text;
  return text + fmt::format("Jobs to run again, in this order: {}\n", fmt::join(jobs, " "));
}

}  // namespace nexa::cli
