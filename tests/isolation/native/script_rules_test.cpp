// Which paths, commands and signals of a script get special treatment.

#include <gtest/gtest.h>

#include <csignal>

#include "isolation/native/bookkeeping.hpp"
#include "isolation/native/monitor/slurm_commands.hpp"
#include "isolation/native/refusal.hpp"
#include "isolation/native/script_text.hpp"
#include "isolation/native/warning_signal.hpp"

namespace nexa::isolation::native::script_rules_test {
namespace {

TEST(NativeCaches, MatchWholeNames) {
  EXPECT_EQ(cache_of("/home/a/.cache/pip/x", {}), "/home/a/.cache");
  EXPECT_EQ(cache_of("/home/a/.config/matplotlib", {}), "/home/a/.config/matplotlib");
  EXPECT_EQ(cache_of("/home/a/results.cache", {}), "");
  EXPECT_EQ(cache_of("/home/a/.snakemake/locks", {}), "");
  EXPECT_EQ(cache_of("/scratch/a/jit/x", {"/scratch/*/jit"}), "/scratch/a/jit");
  EXPECT_EQ(cache_of("/old/scratch/a/jit/x", {"/scratch/*/jit"}), "");
}

TEST(NativeCaches, AJobInsideOneStillHasResults) {
  EXPECT_FALSE(is_bookkeeping("/home/a/.cache/run", "result", {"/home/*/.cache"}));
  EXPECT_TRUE(is_bookkeeping("/home/a/.cache/run", "code/.git/index", {}));
  EXPECT_TRUE(is_bookkeeping("/home/a/code/.git", "index", {}));
  EXPECT_FALSE(is_bookkeeping("/home/a", ".git/HEAD", {}));
}

TEST(NativeCommands, OnlyThoseWithEffectsAreRefused) {
  EXPECT_EQ(refusal_of_command({"scontrol", "-o", "show", "job", "7"}), "");
  EXPECT_EQ(refusal_of_command({"scontrol", "update", "JobId=7", "Comment=x"}), "");
  EXPECT_EQ(refusal_of_command({"sbatch", "--version"}), "");
  EXPECT_EQ(refusal_of_command({"srun", "-n2", "solve"}), "");
  EXPECT_NE(refusal_of_command({"scontrol", "requeue", "7"}), "");
  EXPECT_NE(refusal_of_command({"scontrol"}), "");
  EXPECT_NE(refusal_of_command({"sbatch", "next.sh", "-h"}), "");
  EXPECT_NE(refusal_of_command({"srun", "--bcast=/tmp/a", "solve"}), "");
}

TEST(NativeCommands, QueriesOfJobsGetANote) {
  EXPECT_TRUE(queries_job({"scontrol", "show", "jobid=7"}));
  EXPECT_TRUE(queries_job({"squeue", "-j7"}));
  EXPECT_EQ(refusal_of_command({"squeue", "-j7"}), "");
  EXPECT_FALSE(queries_job({"scontrol", "show", "hostnames"}));
}

TEST(NativeScriptText, NamesItsLogAlsoThroughVariables) {
  const std::map<std::string, std::string> variables{{"SLURM_JOB_ID", "7"}, {"NAME", "md"}};
  for (const char* script : {"grep E \"${NAME}\".o$SLURM_JOB_ID", "cp logs/md.o7 .",
                             "grep E logs/*.o*", "log=$(scontrol show job | grep StdOut)"}) {
    EXPECT_TRUE(names_log(script, "/home/a/logs/md.o7", variables)) << script;
  }
  for (const char* script : {"#SBATCH -o md.o7\n./md", "cat amd.o7 md.o77 slurm-* *"}) {
    EXPECT_FALSE(names_log(script, "/home/a/logs/md.o7", variables)) << script;
  }
  EXPECT_TRUE(names_log("id=7; tail slurm-$id.out", "/home/a/slurm-7.out", variables));
  EXPECT_FALSE(names_log("./a.out > run.out", "/home/a/slurm-7.out", variables));
}

TEST(NativeScriptText, OnlyQueriesOfJobsNeedWrappers) {
  EXPECT_TRUE(asks_about_jobs("left=$(squeue -h -j $SLURM_JOB_ID -o %L)"));
  EXPECT_TRUE(asks_about_jobs("scontrol -o show jobid=$SLURM_JOB_ID"));
  EXPECT_FALSE(asks_about_jobs("# see squeue\nscontrol show hostnames $SLURM_JOB_NODELIST"));
}

TEST(NativeRefusal, TheOptionCanBePasted) {
  EXPECT_EQ(writable_option("/scratch/a"), "--nexa-writable=/scratch/a");
  EXPECT_EQ(writable_option("/scratch/my run"), "--nexa-writable='/scratch/my run'");
}

TEST(NativeWarningSignal, IsReadAsSbatchReadsIt) {
  const WarningSignal nextflow = parse_warning_signal("B:USR2@30").value();
  EXPECT_EQ(nextflow.number, SIGUSR2);
  EXPECT_TRUE(nextflow.is_for_script);
  EXPECT_EQ(nextflow.delay(core::seconds(300)), core::seconds(270));
  const WarningSignal plain = parse_warning_signal("R:sigabrt").value();
  EXPECT_EQ(plain.number, SIGABRT);
  EXPECT_FALSE(plain.is_for_script);
  EXPECT_EQ(plain.before, core::seconds(60));
  EXPECT_EQ(parse_warning_signal("15@1")->number, SIGTERM);
  EXPECT_FALSE(parse_warning_signal(""));
}

}  // namespace
}  // namespace nexa::isolation::native::script_rules_test
