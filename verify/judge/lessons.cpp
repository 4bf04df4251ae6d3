#include "verify/judge/lessons.hpp"

#include <algorithm>

#include "verify/judge/run.hpp"

namespace nexa::verify::judge {

Lessons lessons_for(std::string_view stored, const Sources& sources) {
  Lessons lessons = parse_lessons(stored);
  const bool is_outdated = std::ranges::any_of(sources, [&](const auto& source) {
    return lessons.contains(source.first) &&
           !lessons.contains(hash_number(source.first, source.second));
  });
  return is_outdated ? Lessons() : lessons;
}

std::string to_stored(Lessons lessons, Lessons earlier, const Sources& sources) {
  for (const auto& [path, version] : sources)
    lessons.insert({{path, {}}, {hash_number(path, version), {}}});
  if (lessons.size() + earlier.size() <= most_lessons) lessons.merge(earlier);
  return to_bytes(lessons.size() <= most_lessons ? lessons : Lessons());
}

}  // namespace nexa::verify::judge
