#pragma once

#include <vector>

#include "core/model/job_description.hpp"
#include "formats/job/key_table.hpp"

// The values of a job's keys that are declared outside fields.cpp.

namespace nexa::formats::job {

KeyCodec<std::vector<core::JobInput>> inputs_codec();
KeyCodec<std::vector<core::JobOutput>> outputs_codec();
KeyCodec<core::JobTask> task_codec();
KeyCodec<core::JobArray> array_codec();

}  // namespace nexa::formats::job
