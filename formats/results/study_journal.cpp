#include "formats/results/study_journal.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <utility>

#include "formats/results/output_guard.hpp"

namespace nexa::formats {
namespace {

using core::Result;
using Json = nlohmann::ordered_json;

JournalRun journal_run_of(const Json& line) {
  JournalRun run;
  run.key = line.at("run").get<std::string>();
  run.block = line.at("block").get<std::string>();
  for (const auto& [name, value] : line.at("values").items()) {
    run.values.emplace_back(name, value.get<std::string>());
  }
  line.at("figures").get_to(run.figures);
  run.problem = line.value("error", "");
  run.seconds = line.at("s").get<double>();
  return run;
}

}  // namespace

Result<StudyJournal> StudyJournal::read(const std::string& path) {
  if (auto own = check_replaceable({{path, OutputKind::study_journal}}); !own) return own.error();
  StudyJournal journal(path);
  if (auto done = journal.refresh(); !done) return done.error();
  return journal;
}

Result<void> StudyJournal::refresh() {
  const base::FileDescriptor file(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.is_open() && errno == ENOENT) return {};
  if (!file.is_open()) return base::system_error("open", path_, errno);
  std::string text;
  std::string piece(std::size_t{1} << 20, '\0');
  while (true) {
    const ssize_t count =
        ::pread(file.get(), piece.data(), piece.size(), static_cast<off_t>(read_ + text.size()));
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return base::system_error("read", path_, errno);
    if (count == 0) break;
    text.append(piece, 0, static_cast<std::size_t>(count));
  }
  std::size_t begin = 0;
  for (std::size_t end = text.find('\n'); end != std::string::npos; end = text.find('\n', begin)) {
    take_line(std::string_view(text).substr(begin, end - begin));
    begin = end + 1;
  }
  read_ += begin;
  return {};
}

void StudyJournal::take_line(std::string_view line) {
  const Json parsed = Json::parse(line, nullptr, false);
  try {
    if (!parsed.is_object()) return;
    if (parsed.contains("study")) {
      parsed.at("study").get_to(header_);
    } else {
      JournalRun run = journal_run_of(parsed);
      runs_.insert_or_assign(run.key, std::move(run));
    }
  } catch (const Json::exception&) {
    // Of another version, or not whole.
  }
}

const JournalRun* StudyJournal::find(const std::string& key) const {
  const auto found = runs_.find(key);
  return found == runs_.end() ? nullptr : &found->second;
}

Result<void> StudyJournal::begin(const JournalHeader& header) {
  const std::filesystem::path folder = std::filesystem::path(path_).parent_path();
  std::error_code error;
  if (!folder.empty()) std::filesystem::create_directories(folder, error);
  if (error) return base::system_error("create the directory", folder.string(), error.value());
  file_.reset(::open(path_.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0644));
  if (!file_.is_open()) return base::system_error("open", path_, errno);
  header_ = header;
  return append(Json{{"study", header}}.dump());
}

Result<void> StudyJournal::add(JournalRun run) {
  Json values = Json::object();
  for (const auto& [name, value] : run.values) values[name] = value;
  Json line{{"run", run.key},
            {"block", run.block},
            {"values", values},
            {"figures", run.figures},
            {"s", run.seconds}};
  if (!run.problem.empty()) line["error"] = run.problem;
  auto added = append(line.dump(-1, ' ', false, Json::error_handler_t::replace));
  if (added) runs_.insert_or_assign(run.key, std::move(run));
  return added;
}

Result<void> StudyJournal::append(std::string line) {
  // The lock keeps lines of several processes apart, also on network file systems.
  if (::flock(file_.get(), LOCK_EX) != 0) return base::system_error("lock", path_, errno);
  const off_t size = ::lseek(file_.get(), 0, SEEK_END);
  char last = '\n';
  if (size > 0 && ::pread(file_.get(), &last, 1, size - 1) != 1) last = '\n';
  // What a killed process has left stays a line of its own.
  if (last != '\n') line.insert(line.begin(), '\n');
  line += '\n';
  const int error = base::write_all(file_.get(), line) ? 0 : errno;
  ::flock(file_.get(), LOCK_UN);
  if (error != 0) return base::system_error("write", path_, error);
  return {};
}

}  // namespace nexa::formats
