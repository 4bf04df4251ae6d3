// Feeds arbitrary bytes to the readers of workloads: decompression, encodings, the detection of the
// format, sacct, CSV and Batsim.

#include <cstdint>
#include <cstdlib>
#include <string_view>
#include <utility>

#include "io/os/text_source.hpp"
#include "io/traces/workload_file.hpp"

namespace {

using nexa::io::LoggedJobs;

void require(bool condition) {
  if (!condition) std::abort();
}

void check(const LoggedJobs& log) {
  require(!log.jobs.empty());
  for (const nexa::io::LoggedJob& job : log.jobs) {
    require(job.run_time.count() > 0 && job.time_limit.count() >= 0 && job.hold.count() >= 0);
    require(job.request < log.requests.size() && job.partition < log.partitions.size());
  }
  for (const nexa::io::LoggedRequest& request : log.requests) require(request.cpus > 0);
}

void read_bytes(std::string_view bytes, bool strict) {
  auto text = nexa::io::open_text(nexa::io::memory_bytes(bytes, "fuzz.txt"));
  if (!text) return require(!text.error().message.empty());
  nexa::io::WorkloadOptions options;
  options.swf.strict = strict;
  const auto file = nexa::io::read_workload(std::move(*text), options);
  if (!file) return require(!file.error().message.empty());
  file->log ? check(*file->log) : require(!file->swf.jobs.empty());
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  for (const bool strict : {false, true}) read_bytes(bytes, strict);
  return 0;
}
