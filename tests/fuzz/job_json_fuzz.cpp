// Feeds arbitrary bytes to the reader of jobs that a client sends. Whatever it takes is the one
// text of a job that keeps to the rules; and a text that is nearly one is refused with a reason.

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "formats/job/job_file.hpp"
#include "formats/job/rules.hpp"

namespace {

using namespace nexa;

void require(bool condition) {
  if (!condition) std::abort();
}

void check(std::string_view text) {
  const auto job = formats::parse_job_json(text, "fuzz");
  if (!job) {
    const core::Error& error = job.error();
    require(!error.message.empty() && error.where.file == "fuzz");
    require(error.code == core::ErrorCode::corrupt ||
            error.code == core::ErrorCode::invalid_argument ||
            error.code == core::ErrorCode::limit_exceeded);
    return;
  }
  require(formats::to_json(*job) == text);
  require(formats::job::problems(*job).empty());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(data, data + size);
  check(text);
  if (!text.empty()) check(std::string_view(text).substr(0, text.size() - 1));
  return 0;
}
