#include "isolation/native/script_text.hpp"

#include <fnmatch.h>
#include <re2/re2.h>

#include <filesystem>

namespace nexa::isolation::native {
namespace {

std::string without_comments_and_quotes(std::string script) {
  static const RE2 unwanted(R"((?m)^[ \t]*#.*$|["'])", RE2::Latin1);
  RE2::GlobalReplace(&script, unwanted, "");
  return script;
}

std::string with_values(const std::string& script,
                        const std::map<std::string, std::string>& variables) {
  static const RE2 use(R"((?s)(.*?)\$(?:\{(\w+)[^}]*\}|(\w+)))", RE2::Latin1);
  std::string text;
  re2::StringPiece rest(script);
  for (std::string before, braced, bare; RE2::Consume(&rest, use, &before, &braced, &bare);) {
    const auto value = variables.find(braced + bare);
    text += before + (value == variables.end() ? "$" : value->second);
  }
  return text.append(rest.data(), rest.size());
}

}  // namespace

bool names_log(const std::string& script, const std::string& log,
               const std::map<std::string, std::string>& variables) {
  const std::string name = std::filesystem::path(log).filename();
  if (name.empty()) return false;
  const RE2 mention(R"((?:^|[^\w.-])(?:)" + RE2::QuoteMeta(name) +
                        R"((?:$|[^\w.-])|StdOut|StdErr)" +
                        (name.starts_with("slurm-") ? R"(|slurm-[$]))" : ")"),
                    RE2::Latin1);
  const std::string text = with_values(without_comments_and_quotes(script), variables);
  static const RE2 glob(R"(([\w.-]*[*?][\w.*?-]*))", RE2::Latin1);
  re2::StringPiece rest(text);
  for (std::string word; RE2::FindAndConsume(&rest, glob, &word);) {
    const bool is_specific = word.find_first_not_of("*?.") != std::string::npos;
    if (is_specific && ::fnmatch(word.c_str(), name.c_str(), 0) == 0) return true;
  }
  return RE2::PartialMatch(text, mention);
}

bool asks_about_jobs(const std::string& script) {
  static const RE2 query(R"(\bsqueue\b|\bscontrol\b.*\bjob)", RE2::Latin1);
  return RE2::PartialMatch(without_comments_and_quotes(script), query);
}

}  // namespace nexa::isolation::native
