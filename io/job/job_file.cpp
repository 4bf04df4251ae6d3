#include "io/job/job_file.hpp"

#include "io/job/decode.hpp"
#include "io/job/fields.hpp"
#include "io/yaml/document.hpp"

namespace nexa::io {
namespace {

job::Imported decode_by_keys(const Cursor& root) {
  if (job::is_flux_jobspec(root.node())) return job::decode_flux_jobspec(root);
  if (job::is_nexapod_descriptor(root.node())) return job::decode_nexapod_descriptor(root);
  job::Imported own;
  own.pointers.add("", "");
  job::file_table().decode(root, own.fields);
  return own;
}

}  // namespace

core::Result<JobFile> decode_job(const SourcePtr& source, Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  const auto document = parse_yaml(source, diagnostics);
  if (!document) return diagnostics.first_error();
  const Cursor root(*document, diagnostics);
  const job::Imported read = decode_by_keys(root);
  // A file that is no mapping has been told so, and has nothing else to be wrong.
  if (root.node().kind != YamlKind::mapping) return diagnostics.first_error();
  JobFile file = job::finish(root, read.fields, read.pointers);
  if (diagnostics.count() != errors_before) return diagnostics.first_error();
  return file;
}

core::Result<JobFile> load_job(const std::string& file, Diagnostics& diagnostics) {
  const auto source = read_source(file, YamlLimits{}.bytes);
  if (!source) {
    diagnostics.add(source.error());
    return source.error();
  }
  return decode_job(*source, diagnostics);
}

std::string job_json_schema() {
  return json_schema(job::file_table().shape(), "nexapod job");
}

std::string job_reference() {
  return field_reference(job::file_table().shape(), "job");
}

}  // namespace nexa::io
