// The jobs in examples/ as files; tests/cli/examples.py runs them.

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "formats/job/job_file.hpp"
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

TEST(Examples, AreAtLeastSix) {
  EXPECT_GE(examples().size(), 6U);
}

TEST(Examples, AreJobsWhoseInputsAreThere) {
  for (const fs::path& folder : examples()) {
    base::Diagnostics diagnostics;
    const auto file = load_job((folder / "job.yaml").string(), diagnostics);
    ASSERT_TRUE(file) << diagnostics.to_text();
    EXPECT_FALSE(file->job.outputs.empty()) << folder;
    EXPECT_LE(file->job.time_limit, core::seconds(180)) << folder;
    for (const core::JobInput& input : file->job.inputs) {
      EXPECT_TRUE(fs::is_regular_file(folder / input.source)) << folder << input.source;
    }
  }
}

TEST(Examples, HaveAPageThatSaysWhatToLookAt) {
  for (const fs::path& folder : examples()) {
    std::ifstream page(folder / "README.md");
    const std::string text{std::istreambuf_iterator<char>(page), {}};
    EXPECT_NE(text.find("Look at"), std::string::npos) << folder;
    EXPECT_NE(text.find("nexa run examples/" + folder.filename().string() + "/job.yaml"),
              std::string::npos)
        << folder;
  }
}

TEST(Examples, NameTheirSchemaInTheFirstLine) {
  for (const fs::path& folder : examples()) {
    std::ifstream file(folder / "job.yaml");
    std::string line;
    std::getline(file, line);
    EXPECT_EQ(line, "# yaml-language-server: $schema=../../schemas/job.schema.json") << folder;
  }
}

}  // namespace
}  // namespace nexa::formats::examples_test
