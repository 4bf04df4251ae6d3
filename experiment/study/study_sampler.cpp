#include "experiment/study/study_sampler.hpp"

#include <algorithm>

#include "tuner/cma_es_sampler.hpp"
#include "tuner/nsga2_sampler.hpp"
#include "tuner/random_sampler.hpp"
#include "tuner/sobol_sampler.hpp"
#include "tuner/tpe_sampler.hpp"

namespace nexa::experiment {

namespace {

using formats::SamplerKind;

constexpr std::size_t usual_batch = 16;
constexpr std::size_t usual_population = 40;

SamplerKind sampler_kind(std::span<const formats::OpenValue> values, SamplerKind asked,
                         std::size_t objectives) {
  if (asked != SamplerKind::automatic) return asked;
  if (objectives > 1) return SamplerKind::nsga2;
  const bool has_choices =
      std::any_of(values.begin(), values.end(),
                  [](const formats::OpenValue& value) { return !value.choices.empty(); });
  return has_choices ? SamplerKind::tpe : SamplerKind::cma_es;
}

}  // namespace

std::unique_ptr<tuner::Sampler> make_sampler(std::span<const formats::OpenValue> values,
                                             const formats::StudySearch& search,
                                             std::size_t objectives, std::uint64_t seed) {
  tuner::SpaceShape space;
  for (const formats::OpenValue& value : values) {
    space.choices.push_back(value.choices.size());
  }
  const std::size_t asked = search.batch;
  const std::size_t batch = asked > 0 ? asked : usual_batch;
  tuner::CmaEsSampler::Options of_cma_es;
  of_cma_es.batch = asked;
  switch (sampler_kind(values, search.sampler, objectives)) {
    case SamplerKind::random:
      return std::make_unique<tuner::RandomSampler>(space, seed, batch);
    case SamplerKind::sobol:
      return std::make_unique<tuner::SobolSampler>(space, seed, batch);
    case SamplerKind::cma_es:
      return std::make_unique<tuner::CmaEsSampler>(space, seed, of_cma_es);
    case SamplerKind::nsga2:
      return std::make_unique<tuner::Nsga2Sampler>(
          space, seed, std::max<std::size_t>(4, asked > 0 ? asked : usual_population));
    case SamplerKind::automatic:
    case SamplerKind::tpe:
      break;
  }
  return std::make_unique<tuner::TpeSampler>(space, seed, batch);
}

}  // namespace nexa::experiment
