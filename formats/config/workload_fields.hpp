#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/yaml/codec.hpp"
#include "core/model/workload_model.hpp"

namespace nexa::formats {

/// An entry of `mix`.
struct ShapeSource {
  std::uint32_t share_ppm = 1'000'000;
  std::uint32_t slots = 1;
  std::uint32_t cores = 1;
  std::uint32_t gpus = 0;
  std::uint64_t memory_kib = 0;
  base::Located<std::string> tier;  ///< empty: all
};

/// `synthetic` of a workload: a model, and the tier that it is for.
struct SyntheticSource {
  core::WorkloadModel model;        ///< its tiers and mix follow from the members below
  base::Located<std::string> tier;  ///< empty: all
  std::vector<ShapeSource> mix{};
};

base::Codec<SyntheticSource> synthetic_codec();

}  // namespace nexa::formats
