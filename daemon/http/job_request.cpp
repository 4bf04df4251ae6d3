#include "daemon/http/job_request.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/text/strict_json.hpp"
#include "formats/job/job_file.hpp"
#include "formats/job/job_source.hpp"
#include "formats/job/workflow_file.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;
using FormParts = std::map<std::string, std::string_view, std::less<>>;

constexpr std::size_t most_form_parts = 1000;

std::string in_lower_case(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return lower;
}

/// The value of `; NAME=VALUE` or `; NAME="VALUE"` in a header.
std::string_view header_attribute(std::string_view header, const std::string& name) {
  const std::string lower = in_lower_case(header);
  const std::size_t at = std::min(lower.find("; " + name + '='), lower.find(';' + name + '='));
  if (at == std::string::npos) return {};
  header.remove_prefix(header.find('=', at) + 1);
  if (header.starts_with('"')) return header.substr(1, header.find('"', 1) - 1);
  return header.substr(0, header.find_first_of("; \r"));
}

/// By their names. Nothing for a body that is not as RFC 7578 says, or that repeats a name.
std::optional<FormParts> split_form(std::string_view content_type, std::string_view body) {
  constexpr std::size_t longest_boundary = 70;
  const std::string_view boundary = header_attribute(content_type, "boundary");
  if (boundary.empty() || boundary.size() > longest_boundary) return std::nullopt;
  const std::string delimiter = "\r\n--" + std::string(boundary);
  const std::size_t first = body.find(std::string_view(delimiter).substr(2));
  if (first == std::string_view::npos) return std::nullopt;
  body.remove_prefix(first + delimiter.size() - 2);
  FormParts parts;
  while (!body.starts_with("--")) {
    const std::size_t end = body.find(delimiter);
    const std::size_t blank = body.substr(0, end).find("\r\n\r\n");
    if (end == std::string_view::npos || blank == std::string_view::npos ||
        parts.size() == most_form_parts) {
      return std::nullopt;
    }
    const std::string_view name = header_attribute(body.substr(0, blank), "name");
    if (!parts.emplace(name, body.substr(blank + 4, end - blank - 4)).second) return std::nullopt;
    body.remove_prefix(end + delimiter.size());
  }
  return parts;
}

Problem problem_of_file(const base::Diagnostics& diagnostics) {
  const core::Error first = diagnostics.first_error();
  Problem problem{.status = 400, .error = first, .errors = Json::array()};
  if (first.where.line > 0)
    problem.error.message = "line " + std::to_string(first.where.line) + ": " + first.message;
  for (const base::Diagnostic& entry : diagnostics.entries()) {
    problem.errors.push_back({{"line", entry.line},
                              {"column", entry.column},
                              {"pointer", entry.pointer},
                              {"detail", entry.message},
                              {"hint", entry.hint}});
  }
  return problem;
}

/// The parts of an input: one that has its source as its name, or all below it if it is a
/// directory.
std::vector<FormParts::const_iterator> parts_of_source(const FormParts& parts,
                                                       const std::string& source) {
  if (const auto file = parts.find(source); file != parts.end()) return {file};
  std::vector<FormParts::const_iterator> below;
  const std::string directory = source + '/';
  for (auto part = parts.lower_bound(directory);
       part != parts.end() && part->first.starts_with(directory); ++part) {
    below.push_back(part);
  }
  return below;
}

std::optional<Problem> attach_inputs(core::JobDescription& job, const FormParts& parts,
                                     JobRequest& request) {
  std::map<std::string_view, core::Digest> digests;
  for (const core::JobInput& input : std::exchange(job.inputs, {})) {
    std::string source = input.source.starts_with("./") ? input.source.substr(2) : input.source;
    if (source.ends_with('/')) source.pop_back();
    const auto found = parts_of_source(parts, source);
    if (found.empty() && !input.sha256 && !formats::job::is_job_source(input.source)) {
      return make_problem(400, "the request lacks the input '" + source + '\'',
                          "send it as a form part of that name, or upload it to /api/v1/inputs and "
                          "give its sha256");
    }
    if (found.empty()) job.inputs.push_back(input);
    for (const auto& part : found) {
      if (!digests.contains(part->first)) {
        digests[part->first] = base::sha256(part->second);
        request.uploads.push_back(part->second);
      }
      const core::Digest& digest = digests[part->first];
      if (input.sha256 && *input.sha256 != digest) {
        return make_problem(400, "'" + part->first + "' has the SHA-256 " + core::to_hex(digest) +
                                     " instead of its pin");
      }
      const std::string below = part->first.substr(source.size());
      job.inputs.push_back({input.name + below, source + below, digest, input.executable});
    }
    if (job.inputs.size() > 10 * most_form_parts)
      return make_problem(413, "the job has too many inputs");
  }
  for (const auto& [name, content] : parts) {
    if (!digests.contains(name))
      return make_problem(400, "the form part '" + name + "' is the source of no input");
  }
  return std::nullopt;
}

/// False unless the body is `{"description": …}`.
bool take_description(std::string_view body, JobRequest& request) {
  auto json = base::parse_strict_json(body, "the body", {.depth = 32, .values = 2'000'000});
  if (!json || !json->is_object() || json->size() != 1 || !(*json)["description"].is_object())
    return false;
  request.description = std::move((*json)["description"]);
  return true;
}

}  // namespace

bool is_multipart(std::string_view content_type) {
  return in_lower_case(content_type).starts_with("multipart/form-data");
}

std::variant<JobRequest, Problem> read_job_request(std::string_view content_type,
                                                   std::string_view body,
                                                   const formats::ImageLookup& images) {
  JobRequest request;
  FormParts parts;
  if (is_multipart(content_type)) {
    auto form = split_form(content_type, body);
    if (!form || !form->contains("job")) {
      return make_problem(400, "invalid multipart body",
                          "send at most 1000 parts with distinct names, one of them 'job'");
    }
    parts = std::move(*form);
    body = parts.extract("job").mapped();
  } else if (take_description(body, request)) {
    return request;
  }
  if (body.size() > most_job_bytes) return make_problem(413, "the job file is larger than 4 MiB");
  base::Diagnostics diagnostics;
  auto file = formats::decode_job(std::make_shared<const base::Source>("job", std::string(body)),
                                  diagnostics, images);
  if (!file) return problem_of_file(diagnostics);
  if (auto problem = attach_inputs(file->job, parts, request)) return *problem;
  request.description = Json::parse(formats::to_json(file->job));
  return request;
}

std::variant<JobRequest, Problem> read_workflow_body(std::string_view body,
                                                     const formats::ImageLookup& images) {
  JobRequest request;
  if (body.size() > most_job_bytes)
    return make_problem(413, "the workflow file is larger than 4 MiB");
  if (take_description(body, request)) return request;
  base::Diagnostics diagnostics;
  const auto file =
      formats::decode_workflow(std::make_shared<const base::Source>("workflow", std::string(body)),
                               diagnostics, images, formats::most_steps_in_call);
  if (!file) return problem_of_file(diagnostics);
  request.description["name"] = file->name;
  for (const formats::WorkflowStep& step : file->steps)
    request.description["steps"][step.name] = Json::parse(formats::to_json(step.file.job));
  return request;
}

}  // namespace nexa::daemon
