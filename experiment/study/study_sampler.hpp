#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

#include "formats/config/study_file.hpp"
#include "tuner/sampler.hpp"

namespace nexa::experiment {

/// The sampler that `search` asks for, or else the one that suits these values and objectives.
std::unique_ptr<tuner::Sampler> make_sampler(std::span<const formats::OpenValue> values,
                                             const formats::StudySearch& search,
                                             std::size_t objectives, std::uint64_t seed);

}  // namespace nexa::experiment
