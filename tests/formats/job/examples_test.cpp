// The jobs in examples/ as files; tests/cli/examples.py runs them.

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "formats/job/job_file.hpp"
#include "formats/job/workflow_file.hpp"
#include "tests/paths.hpp"

namespace nexa::formats::examples_test {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> examples() {
  std::vector<fs::path> folders;
  for (const auto& entry :
       fs::directory_iterator(fs::path(test_paths::source_dir()) / "examples")) {
    if (entry.is_directory()) folders.push_back(entry.path());
  }
  std::sort(folders.begin(), folders.end());
  return folders;
}

/// Its job, or the steps of its workflow.
std::vector<core::JobDescription> jobs_in(const fs::path& folder, base::Diagnostics& diagnostics) {
  std::vector<core::JobDescription> jobs;
  if (const auto source = base::read_source((folder / "workflow.yaml").string(), 1 << 20)) {
    const WorkflowFile workflow = decode_workflow(*source, diagnostics).value_or(WorkflowFile{});
    for (const WorkflowStep& step : workflow.steps) jobs.push_back(step.file.job);
  } else if (const auto file = load_job((folder / "job.yaml").string(), diagnostics)) {
    jobs.push_back(file->job);
  }
  return jobs;
}

TEST(Examples, AreAtLeastSix) {
  EXPECT_GE(examples().size(), 6U);
}

TEST(Examples, AreJobsWhoseInputsAreThere) {
  for (const fs::path& folder : examples()) {
    base::Diagnostics diagnostics;
    const std::vector<core::JobDescription> jobs = jobs_in(folder, diagnostics);
    ASSERT_FALSE(jobs.empty()) << folder << diagnostics.to_text();
    for (const core::JobDescription& job : jobs) {
      EXPECT_FALSE(job.outputs.empty()) << folder;
      EXPECT_LE(job.time_limit, core::seconds(180)) << folder;
      for (const core::JobInput& input : job.inputs) {
        if (input.source.starts_with("step://")) continue;
        EXPECT_TRUE(fs::is_regular_file(folder / input.source)) << folder << input.source;
      }
    }
  }
}

TEST(Examples, HaveAPageThatSaysWhatToLookAt) {
  for (const fs::path& folder : examples()) {
    std::ifstream page(folder / "README.md");
    const std::string text{std::istreambuf_iterator<char>(page), {}};
    EXPECT_NE(text.find("Look at"), std::string::npos) << folder;
    const char* const file = fs::exists(folder / "workflow.yaml") ? "/workflow.yaml" : "/job.yaml";
    EXPECT_NE(text.find("nexa run examples/" + folder.filename().string() + file),
              std::string::npos)
        << folder;
  }
}

TEST(Examples, NameTheirSchemaInTheFirstLine) {
  for (const fs::path& folder : examples()) {
    const std::string kind = fs::exists(folder / "workflow.yaml") ? "workflow" : "job";
    std::ifstream file(folder / (kind + ".yaml"));
    std::string line;
    std::getline(file, line);
    EXPECT_EQ(line, "# yaml-language-server: $schema=../../schemas/" + kind + ".schema.json")
        << folder;
  }
}

}  // namespace
}  // namespace nexa::formats::examples_test
