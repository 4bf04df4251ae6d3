#pragma once

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "formats/job/job_file.hpp"
#include "tests/base/yaml/yaml_helpers.hpp"

namespace nexa::formats::testing {

inline constexpr std::string_view hex_pin =
    "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08";

/// Every key of a job with a value that is not its default.
inline std::string full_job() {
  const std::string pin(hex_pin);
  return "version: 1\n"
         "name: heat\n"
         "command: [python3, /input/heat.py, \"0\", \"\"]\n"
         "container: {image: \"docker://docker.io/library/python@sha256:" +
         pin +
         "\"}\n"
         "resources: {cores: 2, memory: 1 GiB, disk: 64 MiB, gpus: 1, gpu_type: a100,\n"
         "            processes: 16, files: 1000}\n"
         "tier: consumer_gpu\n"
         "capability: avx512\n"
         "time_limit: 1h 30m\n"
         "inputs:\n"
         "  - heat.py\n"
         "  - {from: \"https://example.org/data/grid.h5?v=2\", sha256: " +
         pin +
         "}\n"
         "  - {from: tools/judge, name: bin/judge, executable: true}\n"
         "outputs:\n"
         "  - log.txt\n"
         "  - {path: field.h5, comparator: \"hdf5:rtol=1e-6\"}\n"
         "  - {path: plots, comparator: \"script:path=bin/judge\", optional: true}\n"
         "network: true\n"
         "redundancy: {policy: adaptive, target_nresults: 2, min_quorum: 2, max_error_results: 4,\n"
         "             max_total_results: 8, max_success_results: 5, delay_bound: 2h,\n"
         "             distinct: [machine, site], hr: uarch}\n"
         "price: {max: 12.5, bounty: 0.000001, sponsor: lab}\n"
         "slurm: {account: physics, qos: long, reservation: spring, licenses: 'matlab:2,x'}\n"
         "deadline: 2027-03-01T12:00:00+01:00\n"
         "after: [17, 4]\n"
         "array: 0-90:10\n"
         "environment: {OMP_PLACES: cores, EMPTY: \"\", A: 1}\n"
         "tags: {grant: \"ERC 1\", with space: x}\n";
}

/// The least that a job needs.
inline std::string small_job(const std::string& more = {}) {
  return "name: pi\ncommand: [echo, hi]\noutputs: [pi.txt]\n" + more;
}

inline core::JobDescription good_job(const std::string& text) {
  base::Diagnostics diagnostics;
  auto file = decode_job(base::testing::source_of(text), diagnostics);
  EXPECT_TRUE(file) << diagnostics.to_text();
  EXPECT_TRUE(diagnostics.ok());
  return file ? std::move(file->job) : core::JobDescription{};
}

inline base::Diagnostics wrong_job(const std::string& text) {
  base::Diagnostics diagnostics;
  EXPECT_FALSE(decode_job(base::testing::source_of(text), diagnostics)) << text;
  return diagnostics;
}

}  // namespace nexa::formats::testing
