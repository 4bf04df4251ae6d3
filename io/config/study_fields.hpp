#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "io/config/study_file.hpp"
#include "io/yaml/table.hpp"

namespace nexa::io {

struct AdversaryFields : StudyAdversary {
  const YamlNode* attacker = nullptr;
};

/// The keys of a study file. Scenarios and their parts are decoded for each run.
struct StudyFields : StudyOptions {
  const YamlNode* scenario = nullptr;
  const YamlNode* baselines = nullptr;
  const YamlNode* training = nullptr;
  std::optional<const YamlNode*> holdout;
  std::optional<AdversaryFields> adversary;
};

/// What an instance has beside keys of a scenario.
struct InstanceFields {
  struct Parts {
    std::uint64_t jobs = 0;
    std::uint32_t count = 0;
    std::uint64_t skip = 0;
  };
  std::string name;
  std::uint32_t seeds = 1;
  std::optional<Parts> parts;
};

Table<StudyFields> study_table();
Table<InstanceFields> instance_table();

}  // namespace nexa::io
