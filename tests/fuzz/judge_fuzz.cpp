// Feeds the judge arbitrary versions of one file, which form feeds separate, and the readers of its
// records arbitrary bytes.

#include <cstdint>
#include <cstdlib>
#include <sstream>
#include <string>
#include <vector>

#include "isolation/observe/trace.hpp"
#include "isolation/readings/recording.hpp"
#include "verify/judge/binary_judge.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer calls it by this name.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace nexa::verify::judge;
  const std::string bytes(reinterpret_cast<const char*>(data), std::min<std::size_t>(size, 4096));
  const Lessons lessons = parse_lessons(bytes);
  if (parse_lessons(to_bytes(lessons)) != lessons) std::abort();
  if (nexa::isolation::readings::join_chunks({bytes}).streams.empty()) std::abort();
  static_cast<void>(nexa::isolation::observe::parse_run_notes(bytes).has_value());

  std::vector<Run> runs;
  std::vector<std::string> texts;
  std::istringstream versions(bytes);
  for (const Mode mode : {Mode::record_job, Mode::record, Mode::shift, Mode::distort}) {
    runs.push_back({mode, {"n" + std::to_string(runs.size())}, {7}, 1'800'000'000, 1'800'000'009});
    std::getline(versions, texts.emplace_back(), '\f');
  }
  const Context context(runs, {0}, lessons, "");
  const TextRules rules{.has_any_order = size % 2 == 0, .is_shared = size % 3 == 0};
  for (const TextJudgement& judged :
       {judge_text(context, rules, texts), judge_binary(context, rules, texts)}) {
    if (judged.runs[reference].text != texts[reference]) std::abort();
    // No difference goes unlisted.
    const ExcusedText& own = judged.runs[subject];
    if (own.text == texts[reference] && own.text != texts[subject] && own.excuses.empty() &&
        own.foreign_lines.empty())
      std::abort();
  }
  // Only two runs are judged by the lessons.
  runs.resize(voter);
  texts.resize(voter);
  const auto judged =
      judge_text(Context(runs, {0}, lessons, ""), {.has_any_order = size % 2 == 0}, texts).runs;
  if (judged[subject].text == judged[reference].text && texts[subject] != texts[reference] &&
      judged[subject].excuses.empty())
    std::abort();
  return 0;
}
