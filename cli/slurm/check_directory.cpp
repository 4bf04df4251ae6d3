#include "cli/slurm/check_directory.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <ranges>
#include <set>
#include <span>
#include <system_error>
#include <utility>
#include <vector>

#include "base/crypto/sha256.hpp"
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

struct ListedFile {
  fs::path name;        ///< as the user would type it
  std::string path{};   ///< without links
  std::string doubt{};  ///< why it cannot be looked up
};

ListedFile listed_file(const fs::path& name) {
  std::error_code error;
  const std::string path = fs::canonical(name, error);
  if (error) return {.name = name, .doubt = error.message()};
  if (base::plain_line(path) != path)
    return {.name = name, .doubt = "its path is not plain UTF-8 text; ask for its job"};
  return {.name = name, .path = path};
}

/// Sorted by name. A link to a directory is not followed, and counts as a file.
std::vector<ListedFile> files_below(const fs::path& top) {
  std::vector<ListedFile> files;
  for (std::vector<fs::path> open{top}; !open.empty();) {
    const fs::path directory = std::move(open.back());
    open.pop_back();
    std::error_code error;
    for (fs::directory_iterator at(directory, error), end; !error && at != end;
         at.increment(error)) {
      const fs::path name = directory == "." ? at->path().filename() : at->path();
      if (name.filename() == native::stages_name) continue;
      if (native::entry_at(name).kind == native::FileKind::directory) {
        open.push_back(name);
      } else {
        files.push_back(listed_file(name));
      }
    }
    if (error) files.push_back({.name = directory, .doubt = error.message()});
  }
  std::ranges::sort(files, {}, &ListedFile::name);
  return files;
}

/// A file with a later time may only have been touched.
core::Result<bool> is_version_of_job(const Answered& file) {
  if (!file.contains("if_sha256_starts")) return true;
  const auto digest = base::sha256_file(text_in(file, "path"));
  if (!digest) return digest.error();
  return core::to_hex(*digest).starts_with(text_in(file, "if_sha256_starts"));
}

/// The rows of `check.files` for those that a checked job has written, by their paths.
core::Result<std::map<std::string, Answered>> rows_by_path(protocol::Client& client,
                                                           std::span<const ListedFile> files) {
  Answered asked = Answered::array();
  for (const ListedFile& file : files) {
    const native::FileEntry entry = native::entry_at(file.path);
    if (entry.kind != native::FileKind::file) continue;
    asked.push_back(
        {{"path", file.path}, {"bytes", entry.bytes}, {"modified_ns", entry.modified_ns}});
  }
  const auto known = client.call("check.files", Answered{{"files", std::move(asked)}});
  if (!known) return known.error();
  std::map<std::string, Answered> rows;
  for (Answered row : rows_in(known->result, "files")) {
    const auto is_same = is_version_of_job(row);
    if (!is_same) return is_same.error();
    row.erase("if_sha256_starts");
    if (*is_same) rows.emplace(text_in(row, "path"), row);
  }
  return rows;
}

}  // namespace

core::Result<Answered> checked_files_in(protocol::Client& client, const std::string& directory) {
  const std::vector<ListedFile> all = files_below(directory);
  Answered files = Answered::array();
  std::set<std::pair<std::int64_t, std::string>> jobs;
  for (const auto& some : std::span(all) | std::views::chunk(protocol::most_asked_files)) {
    const auto rows = rows_by_path(client, some);
    if (!rows) return rows.error();
    for (const ListedFile& file : some) {
      const auto known = rows->find(file.path);
      if (known == rows->end() && file.doubt.empty()) continue;
      Answered row = known == rows->end()
                         ? Answered{{"path", ""}, {"outcome", "unchecked"}, {"reason", file.doubt}}
                         : known->second;
      row["path"] = base::plain_line(file.name.native());
      if (must_run_again(row))
        jobs.emplace(number_in(row, "ended_us").value_or(0), text_in(row, "job"));
      files.push_back(std::move(row));
    }
  }
  const std::size_t others = all.size() - files.size();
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
  text += "Further files, about which nothing is known: " + cell(answer, "other_files") + '\n';
  const auto jobs = member(answer, "run_again").get<std::vector<std::string>>();
  if (jobs.empty()) return text;
  return text + fmt::format("Jobs to run again, in this order: {}\n", fmt::join(jobs, " "));
}

}  // namespace nexa::cli
