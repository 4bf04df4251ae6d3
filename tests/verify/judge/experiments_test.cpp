#include "verify/judge/experiments.hpp"

#include <gtest/gtest.h>

#include "tests/verify/judge/local_check.hpp"

namespace nexa::verify::judge::testing::experiments_test {
namespace {

/// `pick RIGHT WRONG` prints the wrong value in the job.
const std::string pick = "pick() { [ $SLURMD_NODENAME = node0 ] && echo $2 || echo $1; }\n";
const std::string timer = "start=$(date +%s%N); elapsed() { echo $(($(date +%s%N) - start)); }\n";

std::string python(const std::string& code) {
  return "/usr/bin/python3 -S - <<'END'\nimport os, time\n" + code + "\nEND\n";
}

class Experiments : public ::testing::Test {
 protected:
  void expect(const std::string& outcome, const std::string& script) {
    EXPECT_EQ(lab_.check(pick + timer + script), outcome) << script << '\n' << lab_.report();
  }
  LocalCheck lab_;
};

TEST_F(Experiments, ExcuseATimingOnceAndRememberIt) {
  const std::string script = "echo energy $((6 * 7001)) after $(elapsed)";
  expect("confirmed", script);
  EXPECT_EQ(lab_.replicas(), 3U);
  expect("confirmed", script);
  EXPECT_EQ(lab_.replicas(), 1U);
  const Excuse& excuse = lab_.judgement.parts.at(0).excuses.at(0);
  EXPECT_EQ(excuse.cause, Cause::clock);
  EXPECT_TRUE(excuse.is_remembered);
  EXPECT_TRUE(excuse.text.starts_with("energy 42006 after [")) << excuse.text;
  expect("outvoted", "echo energy $(pick 42006 42007) after $(elapsed)");
  EXPECT_EQ(lab_.replicas(), 3U);
}

TEST_F(Experiments, ExcuseNothingForTheWordsAroundIt) {
  for (const std::string line :
       {"relaxation time: $(pick 0.6956 0.9956)", "Model performance: $(pick 93.12 63.12)%",
        "predicted host: $(pick Escherichia Salmonella)", "Elapsed time: $(pick 0.01 0.02) s",
        "host $(pick node2 node1)", "speed $(pick 12.5 13.5) it/s"}) {
    expect("outvoted", "echo " + line + "; echo done in $(elapsed)");
    expect("outvoted", "echo " + line + " > r; date >> r; tar czf r.tgz r; rm r");
  }
}

TEST_F(Experiments, GiveChecksAndRedundancyTheSameOutcome) {
  const std::vector<std::pair<std::string, std::string>> pairs{
      {"confirmed", "echo $((6 * 7001)) on $SLURMD_NODENAME at $(date +%T.%N)"},
      {"confirmed", "echo energy $((6 * 7001)) after $(elapsed)"},
      {"confirmed", "seq 5; TZ=$(pick UTC-13 UTC+11) date +%F"},
      {"confirmed", "seq 5; mktemp -u"},
      {"outvoted", "seq 5; echo orbital period $(pick 5431.25 9862.75) s"},
      {"outvoted", "seq 5; echo eclipse $(pick 2081-09-03T09:07:31 2044-08-23T01:17:02)"},
      {"outvoted", "seq 5; printf '%20s %s\\n' $(elapsed) \"$(date) $(pick 17.388 17.988)\""},
      {"outvoted", "seq 5; echo predicted host: $(pick Escherichia Salmonella)"},
      {"outvoted", "seq 5; echo $(pick 2.20 9.20) MB/s"},
      {"outvoted", "echo energy $((6 * $(pick 7001 9001))) after $(elapsed) at $(date +%s)"},
      {"differs", "seq 11 $(pick 29 13); elapsed"},
      {"partly", "seq 5; cat /proc/sys/kernel/random/uuid"},
      {"outvoted", "seq 5; echo $(cat /proc/sys/kernel/random/uuid) $(pick 0.6319 0.9327)"},
      {"outvoted", "pick a b | sha256sum; date"}};
  for (const auto& [outcome, commands] : pairs) {
    for (const char* const place : {"", " > r", "; seq 3 > r", " > r; tar czf r.tgz r; rm r"}) {
      LocalCheck lab;
      const std::string script = pick + timer + "{ " + commands + "; }" + place;
      EXPECT_EQ(lab.check(script), outcome) << commands << place << '\n' << lab.report();
      EXPECT_EQ(lab.verify(script), outcome) << commands << place << '\n' << lab.report();
    }
  }
}

TEST_F(Experiments, ExcuseATimingThatTheFastClockWritesInOtherUnits) {
  expect("confirmed",
         python("t = time.time(); time.sleep(0.01); t = 60 * (time.time() - t)\n"
                "print(6 * 7001, 'in', f'{t // 60:.0f}m' * (t > 59), f'{t % 60:.4f}s')"));
}

TEST_F(Experiments, ReplayAClockThatOneCallerReadsLessOften) {
  // As Octave does, which compares the times of directories with the clock.
  expect(
      "confirmed",
      python("now = time.time()\n"
             "if now < os.stat('.').st_mtime + 9999: list(map(lambda _: time.time(), range(5)))\n"
             "t = time.time(); time.sleep(0.01); print(6 * 7001, time.time() - t)"));
}

TEST_F(Experiments, ExcuseTheMemoryThatAProcessReadsUnderEitherOfItsNames) {
  expect("confirmed", python("used = b'x' * (int(os.environ['SLURMD_NODENAME'][-1]) << 20)\n"
                             "for own in 'self', os.getpid():\n"
                             "  print(6 * 7001, open(f'/proc/{own}/statm').read().split()[1])"));
}

TEST_F(Experiments, ExcuseTheTimeInAFileNameUnderRedundancy) {
  EXPECT_EQ(lab_.verify(pick + "seq 5 > r; seq 9 > log-$(date +%Y%m%d_%H%M%S); sleep $(pick 0 1)"),
            "confirmed")
      << lab_.report();
}

TEST_F(Experiments, DistortTwiceBeforeAShortNumberNearTimingsIsAVote) {
  expect("outvoted", "seq 5; elapsed; echo $(pick 18 19) % in the search");
  EXPECT_EQ(lab_.replicas(), 4U);
}

TEST_F(Experiments, CompareTheValuesInProgressLinesByTheirStep) {
  const std::string loop = python(
      "for i in range(41):\n  late = time.time() + 0.9\n"
      "  if time.time() > late or i % 10 == 0:\n"
      "    print('step', i, 'e', i + int(os.environ['E']) * (i == 10))");
  expect("confirmed", "export E=0\n" + loop);
  expect("differs", "export E=$(pick 0 800)\n" + loop);
}

TEST_F(Experiments, CompareTheFinalStateOfEveryProgressBar) {
  const std::string bars = python(
      "for bar in range(3):\n  for i in range(20):\n    late = time.time() + 0.9\n"
      "    wrong = int(os.environ['E']) * (bar == 1)\n"
      "    if time.time() > late or i % 19 == 0: print(f'\\rbar {bar} loss {9000 - i + wrong}', "
      "end='')\n"
      "  print()");
  expect("confirmed", "export E=0\n" + bars);
  expect("outvoted", "export E=$(pick 0 100)\n" + bars);
}

TEST_F(Experiments, LeaveARecordedJobItsAddressSpace) {
  EXPECT_EQ(lab_.check("[ $SLURMD_NODENAME != node0 ] || ulimit -v 120000\n" +
                           python("print(len(bytearray(70 << 20)))"),
                       true),
            "confirmed");
}

TEST_F(Experiments, ExcuseADateInTheFarthestZones) {
  expect("confirmed", "seq 5; TZ=$(pick LAB-24 UTC0) date +%F; TZ=$(pick LAB+24 UTC0) date +%F");
}

TEST_F(Experiments, BlameNoNodeForItsZoneOrAHeartbeat) {
  expect("differs", "seq 5; TZ=$(pick UTC0 JST-9) date");
  expect("differs", "seq 5; echo running$(pick '' ...)");
}

TEST_F(Experiments, BlameNoNodeForRepeatingALineMoreOrLessOften) {
  for (const std::string count : {"$(pick 4 2)", "$(pick 2 4)"}) {
    for (const char* const place : {"", " > log"}) {
      const std::string beats = "seq 5 > r; for i in $(seq " + count + "); do echo running; done";
      expect("differs", beats + place);
      EXPECT_EQ(lab_.verify(pick + beats + place), "differs") << lab_.report();

      const std::string wrong = beats + place + "; echo $(pick 42006 42007) >> r";
      expect("outvoted", wrong);
      EXPECT_EQ(lab_.verify(pick + wrong), "outvoted") << lab_.report();
    }
  }
}

TEST_F(Experiments, ExcuseTheDatesOfAnotherYear) {
  for (const std::string format : {"%F", "%c", "%D %r", "%d.%m.%Y", "%Y%m%d_%H%M%S", "%H-%M-%S",
                                   "%A, %B %e", "%s", "%F %T,%3N", "%R"}) {
    lab_.rules.remembered.clear();
    expect("confirmed", "seq 3 > r; date -d $(pick now -50000000sec) '+" + format + "'");
    EXPECT_EQ(lab_.replicas(), 2U) << format;
  }
}

TEST_F(Experiments, PairNamesWithADateAProcessOrATemporaryPart) {
  const std::string names =
      " | tee r.$$ $(date +%F_%T.%N) $SLURMD_NODENAME.out $(mktemp -dp .)/r > /dev/null";
  expect("confirmed", "seq 3" + names);
  expect("outvoted", "pick 1 2" + names);
  expect("outvoted", "seq 3 > best-epoch-$(pick 7 9)");
}

TEST_F(Experiments, NameWhyAJobVaries) {
  expect("random_bytes", "od -An -N16 -tu8 /dev/urandom");
  expect("random_bytes", python("import random; print(random.random())") + "elapsed");
  for (const std::string seed : {"int(time.time())", "time.time_ns() % 1000000",
                                 "time.monotonic_ns()", "time.process_time_ns()"}) {
    expect("clock_seed", python("import random; random.seed(" + seed +
                                " + (os.environ['SLURMD_NODENAME'] == 'node0') * 999)\n"
                                "print(random.random(), random.random())"));
  }
  expect("race", "cat /proc/sys/kernel/random/uuid");
}

/// Prints one of the values in each run, from the job to the fourth replica.
std::string in_turn(const std::string& values) {
  return "values=(" + values + "); echo sum $((6 * 7001)) ${values[${SLURMD_NODENAME#node}]}";
}

TEST_F(Experiments, ExcuseNoRandomNumberThatTheShiftedRunNearlyRepeats) {
  for (const std::string values : {"77701234 190128618 190178001 2671019876 1234567890",
                                   "0.771024 0.412345 0.412601 0.931877 0.100239",
                                   "7.1e-12 3.204e-12 2.517e-12 9.633e-12 1.108e-12"}) {
    for (const char* const place : {"", " > r", " > r; tar czf r.tgz r; rm r"}) {
      lab_.rules.remembered.clear();
      expect("partly", in_turn(values) + place);
      EXPECT_EQ(lab_.replicas(), 4U);
    }
  }
}

TEST_F(Experiments, ExcuseNoDoubtfulNumberThatTheSecondShiftedRunLacks) {
  for (const std::string instead : {"exit 1", "exit 0", "{ echo stopped early; exit 0; }"}) {
    for (const char* const place : {"", " > r", " > r; tar czf r.tgz r; rm r"}) {
      const std::string outcome =
          LocalCheck().check("[ $SLURMD_NODENAME != node4 ] || " + instead + '\n' +
                             in_turn("77701234 190128618 190178001 2671019876") + place);
      EXPECT_TRUE(outcome == "race" || outcome == "partly") << outcome << ": " << instead << place;
    }
  }
}

TEST_F(Experiments, AllowNoMoreRoundingBecauseOneNumberOmitsATrailingZero) {
  // With ten digits, a change of 4e-9 in the shifted replica is no rounding.
  for (const std::string first : {"19293.11050", "19293.1105"}) {
    lab_.rules.remembered.clear();
    expect("partly", in_turn("19293.11157 " + first + " 19293.11057 19293.11052 19293.11059"));
  }
}

TEST_F(Experiments, ExcuseASpeedThatTwoShiftedRunsRoundAlike) {
  const std::string script = in_turn("9102.57 8313.61 8314.92 2210.33 8314.92");
  expect("confirmed", script);
  EXPECT_EQ(lab_.replicas(), 4U);
  expect("confirmed", script);
  EXPECT_EQ(lab_.replicas(), 1U);
  expect("confirmed", python("for _ in range(30):\n  t = time.time(); time.sleep(0.001)\n"
                             "  print(6 * 7001, 1 / (time.time() - t))"));
}

TEST_F(Experiments, ShiftOnceForATimingThatChangesInItsLastDigits) {
  for (const std::string values : {"0.64 0.71 0.72 2.93", "1.91022301 1.83014941 1.83014965 7.7"}) {
    lab_.rules.remembered.clear();
    expect("confirmed", in_turn(values));
    EXPECT_EQ(lab_.replicas(), 3U);
  }
}

TEST_F(Experiments, AllowOnlyTheRoundingThatReplicasShow) {
  expect("confirmed", "echo -$((3000 + 896)).10389610389${SLURMD_NODENAME#node}5");
  expect("outvoted", "echo -$(pick 3896 3974).10389610389${SLURMD_NODENAME#node}5");
  expect("differs", "echo -3896.10389$(pick 6 7)10389${SLURMD_NODENAME#node}5");
}

TEST_F(Experiments, ConfirmNoJobThatOnlyMeasures) {
  expect("constants", "echo started; date; echo took $(elapsed)");
}

TEST_F(Experiments, LearnNoResultThatADeadlineChanges) {
  // Only the third replica, whose clock is fast, ends early.
  const std::string deadline = "elapsed; [ $SLURMD_NODENAME = node3 ] && echo sum 17 || echo sum ";
  expect("confirmed", deadline + "$((6 * 7))");
  lab_.runs.resize(2);
  lab_.runs[subject].log = "5\nsum 43\n";
  EXPECT_FALSE(judge(lab_.runs, lab_.rules).agree(subject, reference));
}

TEST_F(Experiments, LearnNothingAboutAFileFromOneWithASimilarName) {
  const std::string timings = "(elapsed; elapsed; elapsed) > column1; ";
  expect("confirmed", timings + "seq 3 > column2");
  expect("outvoted", timings + "(seq 2; pick 3 4) > column2");
}

TEST_F(Experiments, SeeThroughAChangeToSummerTime) {
  expect("outvoted",
         "export TZ=CET-1; [[ $SLURMD_NODENAME = node[01] ]] || TZ=CEST-2\n"
         "date; date -R; date -Is; pick 42006 42007");
}

TEST_F(Experiments, TakeNoOtherOrderOfTasksForATiming) {
  lab_.rules.is_parallel = true;
  const std::string order = " | case $SLURMD_NODENAME in node[03]) tac ;; *) cat ;; esac";
  expect("confirmed", "(echo $(elapsed) sum $((99 * 99)); echo $(elapsed) sum 1234)" + order);
  expect("outvoted", "(echo $(elapsed) sum $(pick 9801 9802); echo $(elapsed) sum 1234)" + order);
}

TEST_F(Experiments, FollowAProgramThatReadsItsClockVeryOftenAndWaits) {
  expect("confirmed",
         python("import threading\nstart = time.monotonic()\n"
                "inner = sum(-time.monotonic() + time.monotonic() for _ in range(50000))\n"
                "time.sleep(0.01); threading.Event().wait(0.01)\n"
                "print(7 ** 9, f'{inner:.5f}', time.monotonic() - start)"));
}

TEST_F(Experiments, ReplayAJobWithoutASeed) {
  const std::string script = "date +%N; shuf -i 1-99; head -c 9 < /dev/urandom | od\n" +
                             python(
                                 "import random\nif os.fork(): os.wait()\nprint(random.random(), "
                                 "time.time(), os.times())");
  EXPECT_EQ(lab_.check(script, true), "confirmed") << lab_.report();
  EXPECT_EQ(lab_.replicas(), 1U);
  EXPECT_EQ(lab_.runs[subject].log, lab_.runs[reference].log);
  EXPECT_EQ(lab_.check(pick + script + "pick 1 2", true), "outvoted") << lab_.report();
}

TEST(Lessons, AreReadAndDamagedOnesAreDropped) {
  const std::string stored = "nexapod lessons 2\n5 5 0\n18446744073709551615 7 -13\n";
  const Lessons lessons{{5, {Cause::clock}}, {UINT64_MAX, {Cause::rounding, -13}}};
  EXPECT_EQ(parse_lessons(stored), lessons);
  EXPECT_EQ(to_bytes(lessons), stored);
  EXPECT_TRUE(parse_lessons(stored.substr(0, stored.size() - 2)).empty());
  EXPECT_TRUE(parse_lessons(stored + "6 99 0\n").empty());
}

}  // namespace
}  // namespace nexa::verify::judge::testing::experiments_test
