// How long it takes to read job files: 10,000 of them, as a campaign submits them, each parsed,
// decoded and checked, against yaml-cpp's own `YAML::Load` of the same texts in the same run.
//
// usage: job_yaml [JOBS]
#include <yaml-cpp/yaml.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

#include "formats/job/job_file.hpp"

namespace {

using namespace nexa;
using Clock = std::chrono::steady_clock;

/// A job as people write it, with comments, two inputs and a tolerance; each a little different.
std::string job_text(int number) {
  const std::string id = std::to_string(number);
  return "# yaml-language-server: $schema=job.schema.json\n"
         "name: heat-" +
         id +
         "\n"
         "command: [python3, /input/heat.py, --seed, \"" +
         id +
         "\", --out, field.h5]\n"
         "resources:\n"
         "  cores: 2\n"
         "  memory: 1 GiB   # of all processes\n"
         "tier: cpu\n"
         "time_limit: 1h 30m\n"
         "inputs:\n"
         "  - heat.py\n"
         "  - from: https://example.org/grids/" +
         id +
         ".h5\n"
         "    name: grid.h5\n"
         "    sha256: 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08\n"
         "outputs:\n"
         "  - log.txt\n"
         "  - path: field.h5\n"
         "    comparator: hdf5:rtol=1e-6\n"
         "redundancy: {policy: fixed, min_quorum: 2}\n"
         "price: {max: 5}\n"
         "environment:\n"
         "  OMP_PLACES: cores\n"
         "tags: {campaign: spring}\n";
}

double seconds_since(Clock::time_point start) {
  return std::chrono::duration<double>(Clock::now() - start).count();
}

/// The time of our reader; the sum of what it read, so that nothing can be left out.
double read_all(const std::vector<std::string>& texts, std::size_t& arguments) {
  const auto start = Clock::now();
  for (const std::string& text : texts) {
    base::Diagnostics diagnostics;
    const auto source = std::make_shared<const base::Source>("job.yaml", text);
    const auto file = formats::decode_job(source, diagnostics);
    if (!file) {
      std::fputs(diagnostics.to_text().c_str(), stderr);
      std::exit(1);
    }
    arguments += file->job.command.size();
  }
  return seconds_since(start);
}

double load_all(const std::vector<std::string>& texts, std::size_t& keys) {
  const auto start = Clock::now();
  for (const std::string& text : texts) keys += YAML::Load(text).size();
  return seconds_since(start);
}

}  // namespace

int main(int argc, char** argv) {
  const int jobs = argc > 1 ? std::atoi(argv[1]) : 10'000;
  if (jobs < 1) {
    std::fputs("usage: job_yaml [JOBS]\n", stderr);
    return 2;
  }
  std::vector<std::string> texts;
  for (int i = 0; i < jobs; ++i) texts.push_back(job_text(i));
  std::size_t sum = 0;
  // In turns, and the best of each, so that a machine that slows down hits both alike.
  double best_ours = 0;
  double best_load = 0;
  for (int round = 0; round < 3; ++round) {
    const double ours = read_all(texts, sum);
    const double load = load_all(texts, sum);
    best_ours = round == 0 || ours < best_ours ? ours : best_ours;
    best_load = round == 0 || load < best_load ? load : best_load;
  }
  std::printf(
      "{\"jobs\": %d, \"read_s\": %.3f, \"yaml_cpp_load_s\": %.3f, \"ratio\": %.2f, "
      "\"sum\": %zu}\n",
      jobs, best_ours, best_load, best_ours / best_load, sum);
  return 0;
}
