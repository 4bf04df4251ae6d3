#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string_view>

#include "base/yaml/table.hpp"
#include "core/model/job_description.hpp"
#include "formats/job/values.hpp"

namespace nexa::formats::job {

/// What the keys of a job file fill. `Deadline` is one key and two members of a description.
struct Fields : core::JobDescription {
  std::uint32_t version = 1;
  Deadline deadline_text;

  /// The description, once everything is decoded.
  [[nodiscard]] core::JobDescription description() const;
};

/// The keys of a job file.
const base::Table<Fields>& file_table();

/// The job with those keys, in their order.
nlohmann::ordered_json canonical_json(const core::JobDescription& job);

/// Whether a key such as `tier` or `resources.memory` cannot change a job's result.
bool is_scheduling_key(std::string_view name);

/// The same keys, none of them required: what a descriptor of another system may add.
const base::Table<Fields>& addition_table();

/// Those of a workflow's step, whose `after` also takes names, as `JobDependency::tasks` of job 0.
const base::Table<Fields>& step_table();

}  // namespace nexa::formats::job
