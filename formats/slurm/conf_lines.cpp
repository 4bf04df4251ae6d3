#include "formats/slurm/conf_lines.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/os/file_beside.hpp"
#include "base/os/line_reader.hpp"
#include "base/text/loose_text.hpp"
#include "base/text/source.hpp"

namespace nexa::formats {
namespace {

using core::Result;

std::string_view without_conf_comment(std::string_view line) {
  std::size_t at = line.find('#');
  while (at != line.npos && at != 0 && line[at - 1] == '\\') at = line.find('#', at + 1);
  return line.substr(0, at);
}

/// The files that exist for a path whose last part may have wildcards.
std::vector<std::string> files_matching(const std::filesystem::path& pattern) {
  std::vector<std::string> files;
  std::error_code ignored;
  const std::filesystem::path directory = pattern.has_parent_path() ? pattern.parent_path() : ".";
  for (const auto& entry : std::filesystem::directory_iterator(directory, ignored)) {
    if (::fnmatch(pattern.filename().c_str(), entry.path().filename().c_str(), 0) == 0) {
      files.push_back(entry.path().lexically_normal());
    }
  }
  std::sort(files.begin(), files.end());
  return files;
}

class ConfFiles {
 public:
  explicit ConfFiles(std::vector<std::string>& files) : files_(files) {}

  // NOLINTNEXTLINE(misc-no-recursion): the number of files is bounded.
  Result<void> read(base::TextSource text) {
    const std::string file = text.bytes->name();
    base::LineReader reader(std::move(text.bytes), std::size_t{16} << 20);
    std::string joined;
    std::string line;
    core::SourcePos where{file, 1, 0};
    for (bool has_more = true; has_more;) {
      const auto more = reader.next(line);
      if (!more) return more.error();
      has_more = *more;
      joined += base::without_blanks(without_conf_comment(line)).empty()
                    ? ""
                    : without_conf_comment(line);
      joined.erase(joined.find_last_not_of(" \t\r") + 1);
      if (joined.ends_with('\\')) {
        joined.pop_back();
        if (has_more) continue;
      }
      if (auto taken = take(base::without_blanks(joined), where); !taken) return taken;
      joined.clear();
      where.line = static_cast<int>(reader.number()) + 1;
    }
    return {};
  }

  std::vector<ConfLine> lines;

 private:
  // NOLINTNEXTLINE(misc-no-recursion)
  Result<void> take(std::string_view text, const core::SourcePos& where) {
    constexpr std::string_view include = "include";
    if (text.size() > include.size() &&
        base::same_letters(text.substr(0, include.size()), include) &&
        base::is_blank(text[include.size()])) {
      return follow(std::string(base::without_blanks(text.substr(include.size()))), where);
    }
    auto pairs = parse_conf_line(text, where);
    if (!pairs) return pairs.error();
    for (const ConfPair& pair : *pairs) {
      if (base::same_letters(pair.key, "ClusterName")) cluster_ = pair.value;
    }
    if (!pairs->empty()) lines.push_back(std::move(*pairs));
    return {};
  }

  // NOLINTNEXTLINE(misc-no-recursion)
  Result<void> follow(std::string path, const core::SourcePos& where) {
    constexpr std::size_t most_included = 256;
    std::erase(path, '"');
    if (const std::size_t at = path.find("%c"); at != std::string::npos)
      path.replace(at, 2, cluster_);
    std::vector<std::string> found;
    // The copy beside the file comes first: this machine may have a Slurm of its own.
    for (std::size_t at = path.starts_with('/') ? 1 : 0; found.empty() && at < path.size();) {
      found = files_matching(base::file_beside(where.file, path.substr(at)));
      at = std::min(path.find('/', at), path.size()) + 1;
    }
    if (found.empty()) found = files_matching(base::file_beside(where.file, path));
    if (found.empty()) {
      return core::make_error(
          core::ErrorCode::not_found,
          fmt::format("the included file {} does not exist", base::in_quotes(path)),
          "copy it into the directory of slurm.conf", where);
    }
    for (const std::string& file : found) {
      if (files_.size() == most_included) {
        return core::make_error(core::ErrorCode::limit_exceeded,
                                fmt::format("more than {} files are included", most_included),
                                "does a file include itself?", where);
      }
      files_.push_back(file);
      auto text = base::open_text(file);
      if (!text) return text.error();
      if (auto done = read(std::move(*text)); !done) return done;
    }
    return {};
  }

  std::vector<std::string>& files_;
  std::string cluster_;
};

}  // namespace

Result<ConfLine> parse_conf_line(std::string_view text, const core::SourcePos& where) {
  const char* const begin = text.data();
  ConfLine pairs;
  for (text = base::without_blanks(without_conf_comment(text)); !text.empty();
       text = base::without_blanks(text)) {
    ConfPair pair{std::string(text.substr(0, text.find_first_of("= \t"))), {}, where};
    pair.where.column = static_cast<int>(text.data() - begin) + 1;
    text = base::without_blanks(text.substr(pair.key.size()));
    if (pair.key.empty() || !text.starts_with('=')) {
      return core::make_error(
          core::ErrorCode::corrupt,
          fmt::format("{} is not of the form Key=value", base::in_quotes(pair.key)),
          "a value with blanks needs double quotes", pair.where);
    }
    text.remove_prefix(1);
    // Blanks may follow `=`, unless the value is empty and another pair follows.
    const std::string_view next = base::without_blanks(text);
    if (pairs.empty() || next.substr(0, next.find_first_of(" \t")).find('=') == next.npos)
      text = next;
    if (text.starts_with('"')) {
      text.remove_prefix(1);
      pair.value = base::take_until(text, '"');
    } else {
      pair.value = text.substr(0, text.find_first_of(" \t"));
      text.remove_prefix(pair.value.size());
    }
    pairs.push_back(std::move(pair));
  }
  return pairs;
}

Result<std::vector<ConfLine>> read_conf_lines(base::TextSource text,
                                              std::vector<std::string>& files) {
  ConfFiles reader(files);
  if (auto read = reader.read(std::move(text)); !read) return read.error();
  return std::move(reader.lines);
}

}  // namespace nexa::formats
