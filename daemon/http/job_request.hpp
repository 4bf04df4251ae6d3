#pragma once

#include <cstddef>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "daemon/http/front_link.hpp"
#include "formats/job/image_lookup.hpp"

namespace nexa::daemon {

inline constexpr std::size_t most_job_bytes = std::size_t{4} << 20;
inline constexpr std::size_t most_multipart_bytes = std::size_t{64} << 20;

/// The body of `POST /api/v1/jobs` as calls of nexad.
struct JobRequest {  // NOLINT(bugprone-exception-escape): a null JSON value cannot throw
  nlohmann::ordered_json description;
  std::vector<std::string_view> uploads;  ///< the contents of inputs; they point into the body
};

bool is_multipart(std::string_view content_type);

/// Reads a job file in any format that `nexa submit` takes, alone or with its inputs as
/// `multipart/form-data`; or `{"description": …}` as on the Unix socket. It may wait for `images`.
std::variant<JobRequest, Problem> read_job_request(std::string_view content_type,
                                                   std::string_view body,
                                                   const formats::ImageLookup& images);

/// The same for a workflow file, whose inputs must have been uploaded.
std::variant<JobRequest, Problem> read_workflow_body(std::string_view body,
                                                     const formats::ImageLookup& images);

}  // namespace nexa::daemon
