// Numbers as the JSON and YAML libraries of other languages write them.

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <variant>

#include "base/text/values.hpp"
#include "core/plain_decimal.hpp"
#include "scheduler/policy_set.hpp"
#include "tests/formats/job/job_samples.hpp"
#include "validator/compare/comparator.hpp"

namespace nexa::base::number_spellings_test {
namespace {

using formats::testing::good_job;
using formats::testing::wrong_job;

TEST(PlainDecimal, MovesThePointExactly) {
  const std::pair<const char*, const char*> cases[] = {
      {"1e-06", "0.000001"}, {"3600.", "3600"}, {"3.6E+3", "3600"},
      {".5", "0.5"},         {"-2.50", "-2.5"}, {"0.0", "0"},
      {"0e5", "0"},          {"100", "100"},    {"1200e-2", "12"},
      {"0.012e1", "0.12"},   {"1.e2", "100"},   {"9.007199254740993e15", "9007199254740993"}};
  for (const auto& [text, plain] : cases) EXPECT_EQ(core::plain_decimal(text), plain) << text;
  for (const char* text : {"", "-", ".", "e5", "1e", "1e+", "1e+-1", "1e1.5", "1.2.3", "010.0",
                           "+1.0", "1e1000", "1.0 ", "0x1.0", "inf"}) {
    EXPECT_EQ(core::plain_decimal(text), text);
  }
}

TEST(NumberSpellings, AmountsAreStillExactAndInRange) {
  EXPECT_EQ(parse_credits("1e-06")->micro(), 1);
  EXPECT_EQ(parse_credits("2.5e+3")->micro(), 2'500'000'000);
  EXPECT_EQ(parse_credits("1e-07").error().message, "'1e-07' has more than 6 decimals");
  EXPECT_EQ(parse_credits("1e999").error().message, "'1e999' is too large");
}

TEST(NumberSpellings, WholeNumbersMayHaveAPointOrAnExponent) {
  EXPECT_EQ(good_job(formats::testing::small_job("resources: {cores: 2.0}\n")).resources.cores, 2U);
  EXPECT_EQ(good_job(formats::testing::small_job("resources: {cores: 1e1}\n")).resources.cores,
            10U);
  EXPECT_NE(wrong_job(formats::testing::small_job("resources: {cores: 2.50}\n"))
                .to_text()
                .find("'2.50' is not an integer"),
            std::string::npos);
  const auto ulp = validator::compare::parse_comparator("ulp:ulps=1e3");
  EXPECT_EQ(std::get<validator::compare::UlpParameters>(*ulp).ulps, 1000U);
  EXPECT_TRUE(scheduler::parse_policy_set("fcfs+easy:depth=1e3"));
  EXPECT_FALSE(scheduler::parse_policy_set("fcfs+easy:depth=1e-3"));
}

std::string jobspec(const std::string& duration) {
  return "version: 1\n"
         "resources: [{type: slot, count: 1, label: t, with: [{type: core, count: 1}]}]\n"
         "tasks: [{command: [echo, hi], slot: t, count: {per_slot: 1}}]\n"
         "attributes: {system: {duration: " +
         duration + "}}\n";
}

TEST(NumberSpellings, AFluxDurationIsAnyFloat) {
  for (const char* text : {"3600.", "3600.0", "3.6e3", "3.6e+03", "3600.0000000000005"}) {
    EXPECT_EQ(good_job(jobspec(text)).time_limit, core::seconds(3600)) << text;
  }
  EXPECT_EQ(good_job(jobspec("0.")).time_limit, core::JobDescription{}.time_limit);
  for (const char* text : {"1e-9", "1e30", "-5.", ".inf", "3600.0000000x"}) {
    EXPECT_FALSE(wrong_job(jobspec(text)).ok()) << text;
  }
}

std::string descriptor(const std::string& more) {
  return R"({"job_id": "j", "command": ["true"], "expected_outputs": ["o.txt"], )" + more + '}';
}

TEST(NumberSpellings, ADescriptorTakesWhatPythonWrites) {
  const auto comparator = [](const std::string& tolerance) {
    return good_job(descriptor("\"tolerance\": " + tolerance)).outputs.at(0).comparator;
  };
  EXPECT_EQ(comparator("1e-06"), "absrel:rtol=0.000001");
  EXPECT_EQ(comparator("1e-12"), "absrel:rtol=1e-12");
  EXPECT_EQ(comparator("0.0"), "exact");
  const auto memory = [](const std::string& gigabytes) {
    return good_job(descriptor(R"("requirements": {"ram_gb": )" + gigabytes + '}'))
        .resources.memory_kib;
  };
  EXPECT_EQ(memory("1.0"), 1U << 20);
  EXPECT_EQ(memory("0.30000000000000004"), memory("0.3"));
  EXPECT_EQ(memory("0.0625"), memory("0.063"));
  EXPECT_EQ(good_job(descriptor("\"timeout_seconds\": 60.0")).time_limit, core::seconds(60));
  for (const char* more : {"\"tolerance\": 1e1", "\"tolerance\": -1e-6", "\"tolerance\": NaN",
                           "\"requirements\": {\"ram_gb\": 1e300}"}) {
    EXPECT_FALSE(wrong_job(descriptor(more)).ok()) << more;
  }
}

}  // namespace
}  // namespace nexa::base::number_spellings_test
