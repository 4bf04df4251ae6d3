#include "verify/judge/judgement.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "base/text/words.hpp"

namespace nexa::verify::judge {
namespace {

std::string causes_text(const Part& part) {
  std::set<Cause> causes;
  for (const Excuse& excuse : part.excuses) causes.insert(excuse.cause);
  std::string text;
  for (const Cause cause : causes) text.append(text.empty() ? "" : "; ") += explanation_of(cause);
  return text;
}

nlohmann::ordered_json excuse_json(const std::string& name, const Excuse& excuse) {
  nlohmann::ordered_json json{{"name", name},
                              {"cause", name_of(excuse.cause)},
                              {"explanation", explanation_of(excuse.cause)},
                              {"count", excuse.count},
                              {"remembered", excuse.is_remembered}};
  if (!excuse.member.empty()) json["member"] = excuse.member;
  if (excuse.line != 0) json["line"] = excuse.line;
  if (!excuse.text.empty()) json["text"] = excuse.text;
  return json;
}

/// `text` is the line of the run that has lost, and `other` that of the majority.
nlohmann::ordered_json dispute_json(const std::string& name, const Excuse& row, std::size_t loser) {
  nlohmann::ordered_json json{{"name", name},
                              {"count", row.count},
                              {"text", loser == subject ? row.text : row.other},
                              {"other", loser == subject ? row.other : row.text}};
  if (!row.member.empty()) json["member"] = row.member;
  if (row.line != 0) json["line"] = row.line;
  return json;
}

}  // namespace

bool Judgement::agree(std::size_t run, std::size_t other) const {
  return std::none_of(parts.begin(), parts.end(),
                      [&](const Part& part) { return part.differs(run, other); });
}

std::vector<const Part*> Judgement::differing(std::size_t run) const {
  std::vector<const Part*> found;
  for (const Part& part : parts) {
    if (part.differs(run)) found.push_back(&part);
  }
  return found;
}

std::vector<const Part*> Judgement::contested() const {
  std::vector<const Part*> found;
  for (const Part& part : parts) {
    if (part.votes.is_contested()) found.push_back(&part);
  }
  return found;
}

Votes Judgement::votes() const {
  Votes all;
  for (const Part& part : parts) all.add(part.votes);
  return all;
}

bool Judgement::has_result() const {
  const bool has_varying_file = std::ranges::any_of(parts, [](const Part& part) {
    return !part.is_log &&
           std::ranges::contains(part.votes.unverified, Cause::varies, &Excuse::cause);
  });
  return has_varying_file ? has_solid_result : has_computed || moves != 0;
}

Remainder Judgement::remainder() const {
  Remainder all;
  for (const Part* const part : differing(subject)) all |= part->remainder;
  return all;
}

std::string Judgement::summary() const {
  std::set<std::string> unverified;
  std::uint64_t whole = files;
  bool is_log_whole = has_log;
  for (const Part& part : parts) {
    if (part.votes.unverified.empty()) continue;
    unverified.insert(part.name);
    is_log_whole = is_log_whole && !part.is_log;
    whole -= part.is_log || whole == 0 ? 0 : 1;
  }
  for (const auto& [name, reason] : uncovered) unverified.insert(name);
  std::string text = whole == 0 ? "" : base::counted(whole, "file");
  if (moves != 0) {
    text += (text.empty() ? "" : ", ") + base::counted(moves, "move") +
            (moves == 1 ? " or deletion" : " or deletions");
  }
  if (is_log_whole) text += text.empty() ? "the printed output" : ", the printed output";
  text += text.empty() ? "the exit status" : " and the exit status";
  if (!unverified.empty()) {
    text +=
        "; unverified values in " + *unverified.begin() +
        (unverified.size() == 1 ? "" : " and " + std::to_string(unverified.size() - 1) + " more");
  }
  const auto excused = std::count_if(parts.begin(), parts.end(),
                                     [](const Part& part) { return !part.excuses.empty(); });
  if (excused != 0) text += "; differences excused in " + std::to_string(excused);
  if (!not_compared.empty()) text += "; not compared: " + std::to_string(not_compared.size());
  return text;
}

std::string difference_text(const std::vector<const Part*>& parts, std::size_t run) {
  if (parts.empty()) return {};
  const Part& first = *parts.front();
  const std::vector<Excuse>& lost =
      first.votes.disputed.empty() ? first.votes.refuted : first.votes.disputed;
  const bool has_line =
      run == subject && !lost.empty() && lost[0].line != 0 && lost[0].member.empty();
  return (first.is_log ? "the printed output" : first.name) + " (" +
         (has_line ? "line " + std::to_string(lost[0].line) : first.versions[run].difference) +
         ')' + (parts.size() == 1 ? "" : " and " + std::to_string(parts.size() - 1) + " more");
}

nlohmann::ordered_json to_json(const Judgement& judgement, std::size_t run, std::size_t quoted) {
  nlohmann::ordered_json json{
      {"files", judgement.files}, {"moves", judgement.moves}, {"log", judgement.has_log}};
  for (const std::string list :
       {"differing", "masked", "disputed", "unverified", "excused", "not_compared"}) {
    json[list] = nlohmann::ordered_json::array();
    json[list + "_count"] = 0;
  }
  const auto add = [&](const std::string& list, nlohmann::ordered_json row, std::size_t most) {
    if (json[list].size() < most) json[list].push_back(std::move(row));
    json[list + "_count"] = json[list + "_count"].get<std::uint64_t>() + 1;
  };
  const auto add_file = [&](const char* list, const std::string& name, const std::string& detail) {
    add(list, {{"name", name}, {"detail", detail}}, 100);
  };
  for (const Part& part : judgement.parts) {
    if (part.differs(run)) add_file("differing", part.name, part.versions[run].difference);
    if (!part.excuses.empty()) add_file("masked", part.name, causes_text(part));
    std::vector<Excuse> excuses = part.excuses;
    std::ranges::stable_sort(excuses, {}, &Excuse::cause);
    for (const Excuse& excuse : excuses) add("excused", excuse_json(part.name, excuse), 1000);
    for (const Excuse& row : quoted == subject ? part.votes.disputed : part.votes.refuted)
      add("disputed", dispute_json(part.name, row, quoted), 100);
    for (Excuse row : part.votes.unverified) {
      if (quoted == reference) row.text = row.other;
      add("unverified", excuse_json(part.name, row), 100);
    }
  }
  for (const auto& [name, reason] : judgement.uncovered)
    add("unverified", excuse_json(name, {.cause = Cause::not_compared, .text = reason}), 100);
  for (const auto& [name, reason] : judgement.not_compared) add_file("not_compared", name, reason);
  return json;
}

}  // namespace nexa::verify::judge
