#include "tests/verify/judge/local_check.hpp"

#include <gtest/gtest.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <nlohmann/json.hpp>
#include <random>
#include <sstream>

#include "base/os/read_file.hpp"
#include "isolation/readings/recording.hpp"
#include "tests/paths.hpp"
#include "verify/runs/replica_comparison.hpp"

namespace nexa::verify::judge::testing {
namespace {

namespace fs = std::filesystem;

std::string content_of(const std::string& path) {
  return base::read_file(path, std::size_t{1} << 30).value_or(std::string());
}

/// The log has the empty name.
std::string text_in(const Run& run, const std::string& name) {
  return name.empty()               ? *run.log
         : run.files.contains(name) ? content_of(run.files.at(name).path)
                                    : "";
}

struct Place {
  std::string name;
  std::size_t offset;
};

/// The digits and letters at the start of a line, as far as every run has that line's words.
/// `timed` gets those of lines with a word for time, speed or hosts.
void find_computed(const std::vector<Run>& runs, const std::string& name, std::vector<Place>& timed,
                   std::vector<Place>& others) {
  std::vector<std::string> texts;
  for (const Run& run : runs) texts.push_back('\n' + text_in(run, name));
  if (texts[0].find('\0') != std::string::npos || texts[0].size() > 100'000) return;
  const auto count_in = [](const std::string& text, const std::string& start) {
    std::size_t count = 0;
    for (std::size_t at = 0; (at = text.find(start, at)) != std::string::npos; ++at) ++count;
    return count;
  };
  std::istringstream lines(texts[0].substr(1));
  std::size_t offset = 0;
  for (std::string line; std::getline(lines, line); offset += line.size() + 1) {
    bool is_timed = false;
    for (const char* word : {"ime", "peed", "ost", "erformance", "sec", "CPU", "rate", "node"})
      is_timed = is_timed || line.find(word) != std::string::npos;
    for (std::size_t begin = 0, end = 0; begin < line.size(); begin = end + 1) {
      end = std::min(line.find_first_of(" ,", begin), line.size());
      if (begin == end) continue;
      const std::string start = texts[0].substr(offset, end + 2);
      const std::size_t own = count_in(texts[0], start);
      if (std::any_of(texts.begin() + 1, texts.end(),
                      [&](const auto& text) { return count_in(text, start) != own; }))
        break;
      for (std::size_t at = begin; at < end; ++at) {
        // Most characters are those of labels.
        if (std::isdigit(line[at]) != 0 || (at == begin + 2 && std::isalpha(line[at]) != 0))
          (is_timed ? timed : others).push_back({name, offset + at});
      }
    }
  }
}

void expect_changes_to_count(LocalCheck& lab, int count) {
  lab.add_experiments();
  std::vector<Place> timed;
  std::vector<Place> others;
  find_computed(lab.runs, "", timed, others);
  for (const auto& [name, file] : lab.runs[subject].files)
    find_computed(lab.runs, name, timed, others);
  ASSERT_FALSE(timed.empty() && others.empty());
  std::mt19937 draw(1);
  for (int i = 0; i < count; ++i) {
    const auto& places = others.empty() || (i % 2 == 0 && !timed.empty()) ? timed : others;
    const auto& [name, offset] = places[draw() % places.size()];
    std::vector<Run> runs = lab.runs;
    if (i % 4 >= 2) runs.resize(2);  // by the lessons
    std::string text = text_in(runs[subject], name);
    char& c = text[offset];
    c = c > '9' ? (c == 'q' ? 'x' : 'q') : static_cast<char>('0' + (c - '0' + 1 + i % 9) % 10);
    if (name.empty()) {
      runs[subject].log = text;
    } else {
      runs[subject].files[name] = {"a file", "changed", lab.scratch.file("changed")};
      std::ofstream(lab.scratch.file("changed")) << text;
    }
    const std::size_t begin = text.rfind('\n', offset) + 1;
    const Votes votes = judge(runs, lab.rules).votes();
    EXPECT_TRUE(runs.size() == 2 ? votes.is_open : !votes.disputed.empty())
        << name << ", column " << offset - begin << ": " << text.substr(begin, 100);
  }
}

}  // namespace

LocalCheck::LocalCheck()
    : rules{.workplace = scratch.path(),
            .of_file = [exact = core::JobOutput{.path = ".", .comparator = "exact"}](
                           const std::string&) { return &exact; },
            .log = {.path = "stdout.txt", .comparator = "exact"}} {}

void LocalCheck::add_run(Mode mode, bool preloads) {
  const std::string node = "node" + std::to_string(runs.size());
  const std::string library = scratch.file("library");
  const std::string result = scratch.file(node);
  for (const std::string& directory : {library, result}) fs::remove_all(directory);
  const isolation::readings::Recording recording(library, {node});
  EXPECT_TRUE(recording.prepare(mode, record_));
  fs::create_directory(scratch.file("work"));
  const std::string command =
      "cd " + scratch.file("work") + "; SLURMD_NODENAME=" + node +
      (preloads ? " LD_PRELOAD=" + isolation::readings::with_library("", library) : "") +
      " bash ../script > ../log 2>&1 < /dev/null";
  Run& run = runs.emplace_back(Run{.mode = mode, .hosts = {node}, .begin_s = std::time(nullptr)});
  const int status = std::system(command.c_str());
  run.exit_status = WEXITSTATUS(status);
  run.end_s = std::time(nullptr);
  run.log = content_of(scratch.file("log"));
  fs::rename(scratch.file("work"), result);
  for (const auto& entry : fs::recursive_directory_iterator(result)) {
    if (!entry.is_regular_file()) continue;
    run.files[entry.path().lexically_relative(result)] = {
        "a file", std::to_string(hash_text(1, content_of(entry.path()))), entry.path()};
  }
  isolation::readings::Record record = recording.collect();
  run.ids = record.process_ids;
  if (mode < Mode::replay) record_ = std::move(record.streams);
}

void LocalCheck::add_experiments() {
  if (replicas() == 1) add_run(Mode::shift, true);
  if (replicas() == 2) add_run(Mode::distort, true);
}

std::string LocalCheck::check(const std::string& script, bool replays) {
  std::ofstream(scratch.file("script")) << (rules.script = script);
  runs.clear();
  std::vector<Mode> modes{Mode::record_job};
  add_run(modes[0], replays);
  EXPECT_EQ(runs[subject].exit_status, 0) << *runs[subject].log;
  Conclusion conclusion{.next = replays ? Mode::replay : Mode::record};
  while (conclusion.next) {
    add_run(modes.emplace_back(*conclusion.next), true);
    judgement = judge(runs, rules);
    conclusion = conclude(judgement, modes, true);
  }
  return outcome_of(conclusion, rules.remembered);
}

std::string LocalCheck::outcome_of(const Conclusion& conclusion, Lessons& remembered) const {
  if (conclusion.standing == Standing::varies) return std::string(name_of(conclusion.variation));
  if (conclusion.standing == Standing::open) return "open";
  if (conclusion.standing == Standing::outvoted)
    return judgement.votes().weight.is_apart_from_clock ? "outvoted" : "differs";
  remembered.insert(judgement.lessons.begin(), judgement.lessons.end());
  return conclusion.standing == Standing::confirmed ? "confirmed"
         : conclusion.standing == Standing::partly  ? "partly"
                                                    : "constants";
}

std::string LocalCheck::verify(const std::string& script) {
  std::ofstream(scratch.file("script")) << script;
  const runs::ReplicaRules asked{.workplace = scratch.path(),
                                 .outputs = {{.path = "."}},
                                 .log_bytes = 1U << 24U,
                                 .script = script,
                                 .remembered = of_verified_jobs_};
  runs.clear();
  std::vector<runs::ReplicaRun> all;
  const auto add = [&](Mode mode) {
    add_run(mode, mode != Mode::record_job);
    runs::ReplicaRun& replica =
        all.emplace_back(runs::ReplicaRun{runs.back(), scratch.file(runs.back().hosts[0])});
    if (replica.run.files.empty())
      std::ofstream(replica.summary + "/stdout.txt") << *replica.run.log;
    replica.run.files.clear();
  };
  add(Mode::record_job);
  Conclusion conclusion{.next = Mode::record};
  while (conclusion.next) {
    add(*conclusion.next);
    const runs::ReplicaJudgement found = judge_replicas(all, asked).value();
    judgement = static_cast<const Judgement&>(found);
    conclusion = found.conclusion;
  }
  return outcome_of(conclusion, of_verified_jobs_);
}

std::string LocalCheck::report() const {
  std::string text = to_json(judgement, subject)["unverified"].dump(
                         1, ' ', false, nlohmann::json::error_handler_t::replace) +
                     '\n';
  for (std::size_t run = 0; run < std::min<std::size_t>(runs.size(), 3); ++run) {
    for (const Part* const part : judgement.differing(run)) {
      text += "run " + std::to_string(run) + ": " + difference_text({part}, run) + '\n';
      const std::string command = "diff '" + part->versions[run].path + "' '" +
                                  part->versions[reference].path +
                                  "' 2>&1 | head -n 12 | cut -c -200 > " + scratch.file("diff");
      if (std::system(command.c_str()) == 0) text += content_of(scratch.file("diff"));
    }
  }
  return text;
}

void check_programs(const std::string& directory, int checks, int changes) {
  const fs::path corpus = fs::path(test_paths::source_dir()) / "tests/data/programs";
  if (const char* const count = std::getenv("NEXA_CHECKS")) checks = std::stoi(count);
  const char* const chosen = std::getenv("NEXA_PROGRAMS");
  for (const fs::path& file : std::set<fs::path>(fs::directory_iterator(corpus / directory), {})) {
    const std::string name = file.stem();
    if (chosen != nullptr &&
        (' ' + std::string(chosen) + ' ').find(' ' + name + ' ') == std::string::npos)
      continue;
    SCOPED_TRACE(name);
    const std::string expected = content_of(file).contains("\n# partly: ") ? "partly" : "confirmed";
    LocalCheck lab;
    std::string counts;
    for (int i = 0; i < checks; ++i) {
      const std::string outcome = lab.check(content_of(corpus / "inputs.sh") + content_of(file));
      EXPECT_EQ(outcome, expected) << lab.report();
      counts += ' ' + std::to_string(lab.replicas());
      if (outcome != expected) break;
      if (i == 0) expect_changes_to_count(lab, changes);
    }
    counts += "; with redundancy:";
    for (int i = 0; i < std::min(checks, 3); ++i) {
      const std::string outcome = lab.verify(lab.rules.script);
      EXPECT_EQ(outcome, expected) << lab.report();
      counts += ' ' + std::to_string(lab.runs.size());
    }
    std::cout << name << ", replicas:" << counts << '\n' << std::flush;
  }
}

}  // namespace nexa::verify::judge::testing
