// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/sbatch_words.hpp"

#include <gtest/gtest.h>

#include <utility>

namespace nexa::slurm::sbatch_words_test {
namespace {

using Strings = std::map<std::string, std::string>;

/// The options as `NAME=value `. Only `job.sh` can be read.
std::string options_of(std::vector<std::string> arguments, const std::string& script = "",
                       const Strings& environment = {}) {
  const SbatchSources sources{std::move(arguments),
                              [&](const char* name) {
                                const auto found = environment.find(name);
                                return found == environment.end() ? nullptr : found->second.c_str();
                              },
                              [&](const std::string& path) {
                                return path == "job.sh" ? std::optional(script) : std::nullopt;
                              }};
  std::string text;
  for (const auto& [name, value] : sbatch_options(sources)) text += name + '=' + value + ' ';
  return text;
}

TEST(SbatchWords, ReadsEverySpellingOfAnOption) {
  for (std::vector<std::string> words : std::vector<std::vector<std::string>>{
           {"-p", "gpu"}, {"-pgpu"}, {"-Hvp", "gpu"}, {"--partition", "gpu"}, {"--part=gpu"}}) {
    words.emplace_back("job.sh");
    EXPECT_EQ(options_of(words), "COMPLETE=1 PARTITION=gpu ") << words.front();
  }
}

TEST(SbatchWords, TellsFlagsFromOptionsWithAValue) {
  EXPECT_EQ(options_of({"--exclusive", "-J", "-N9", "--exclude", "n1", "--wait", "job.sh"}),
            "COMPLETE=1 EXCLUDE=n1 ");
  EXPECT_EQ(options_of({"--nexa-redundancy", "2", "--mem", "1G", "-N2", "job.sh"}),
            "COMPLETE=1 NODES=2 ");
}

TEST(SbatchWords, LeavesTheArgumentsOfTheScriptAlone) {
  EXPECT_EQ(options_of({"job.sh", "-N", "4"}), "COMPLETE=1 ");
}

TEST(SbatchWords, ReadsDirectivesUpToTheFirstCommand) {
  EXPECT_EQ(options_of({"job.sh"},
                       "#!/bin/bash\n\n#SBATCH -J \"a #b\" -C 'x|y'  # -p commented\n"
                       "##SBATCH -q off\n# SBATCH -A off\n#SBATCH --nodes=2\r\n"
                       "module load gcc\n#SBATCH --array=1-4\n"),
            "COMPLETE=1 CONSTRAINT=x|y NODES=2 ");
}

TEST(SbatchWords, TheCommandLineOverridesTheEnvironmentWhichOverridesTheScript) {
  EXPECT_EQ(options_of({"-p", "typed", "job.sh"}, "#SBATCH -p script -q script -A script\n",
                       {{"SBATCH_PARTITION", "variable"}, {"SBATCH_QOS", "variable"}}),
            "ACCOUNT=script COMPLETE=1 PARTITION=typed QOS=variable ");
}

TEST(SbatchWords, AreIncompleteOnlyIfTheScriptCannotBeReadAgain) {
  EXPECT_EQ(options_of({"-N2"}), "NODES=2 ");
  EXPECT_EQ(options_of({"-N2", "--wrap", "hostname"}), "COMPLETE=1 NODES=2 ");
}

TEST(SbatchWords, NoticeAHeterogeneousJob) {
  EXPECT_EQ(options_of({"-n1", ":", "-n2", "job.sh"}), "COMPLETE=1 HETJOB=1 ");
  EXPECT_EQ(options_of({"job.sh"}, "#SBATCH -n1\n#SBATCH hetjob\n#SBATCH -n2\n"),
            "COMPLETE=1 HETJOB=1 ");
}

}  // namespace
}  // namespace nexa::slurm::sbatch_words_test
