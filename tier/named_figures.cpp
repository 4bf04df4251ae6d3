#include "tier/named_figures.hpp"

#include <algorithm>
#include <optional>

#include "tier/classify.hpp"

namespace nexa::tier {

NamedFigures named_figures(const Catalog& catalog, const Profile& profile) {
  const Figures figures = measure(catalog.gpu_models, profile);
  NamedFigures named;
  for (const FigureInfo& one : all_figures()) {
    if (const auto value = figures.get(one.figure)) named.emplace(one.key, *value);
  }
  if (profile.benchmark) named.emplace("benchmark", *profile.benchmark);
  return named;
}

std::string tier_by_figures(const Catalog& catalog, const NamedFigures& named) {
  Figures figures = smallest_machine();  // the lowest tier takes nothing below it
  for (const FigureInfo& one : all_figures()) {
    if (const auto found = named.find(std::string(one.key)); found != named.end())
      figures.set(one.figure, std::max(found->second, figures.get(one.figure).value_or(0)));
  }
  std::optional<std::int64_t> benchmark;
  if (named.contains("benchmark")) benchmark = named.at("benchmark");
  return classify(catalog, figures, benchmark).name;
}

}  // namespace nexa::tier
