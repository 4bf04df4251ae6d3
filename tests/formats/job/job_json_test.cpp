// The JSON form of a job: the same text for the same description, and nothing else is read.

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <random>
#include <string>

#include "formats/job/job_file.hpp"
#include "tests/formats/job/job_samples.hpp"

namespace nexa::formats::job_json_test {
namespace {

using Json = nlohmann::ordered_json;
using testing::full_job;
using testing::good_job;
using testing::small_job;

core::Error error_of(const std::string& json) {
  const auto job = parse_job_json(json, "a message");
  EXPECT_FALSE(job) << json;
  return job ? core::Error{} : job.error();
}

TEST(JobJson, IsWrittenInFull) {
  EXPECT_EQ(
      to_json(good_job(small_job())),
      R"({"version":1,"name":"pi","command":["echo","hi"],)"
      R"("resources":{"cores":1,"memory":"512 MiB","disk":"256 MiB","gpus":0,"processes":256,)"
      R"("files":100000},"time_limit":"1h","inputs":[],)"
      R"("outputs":[{"path":"pi.txt","comparator":"exact","optional":false}],"network":false,)"
      R"("redundancy":{},"price":{"bounty":"0.000000"},"after":[],"environment":{},"tags":{}})");
}

TEST(JobJson, GivesBackTheDescription) {
  const std::string native = small_job(
      "isolation: native\nresources: {nodes: 2, tasks: 8, exclusive: true}\n"
      "native: {directory: /home/me, snapshot: job-1, writable: [/scratch/me]}\n"
      "slurm: {partition: gpu, constraint: 'a|b', exclude: n1, nodelist: 'n[2-3]'}\n");
  for (const std::string& text :
       {small_job(), full_job(), small_job("deadline: 2d 3h\n"), native}) {
    const core::JobDescription job = good_job(text);
    const std::string json = to_json(job);
    const auto again = parse_job_json(json, "a message");
    ASSERT_TRUE(again) << again.error().message;
    EXPECT_EQ(*again, job);
    EXPECT_EQ(to_json(*again), json);
    EXPECT_EQ(json.find('\n'), std::string::npos);
  }
}

/// Draws descriptions that hold every kind of value, at the ends of ranges too.
class Drawn {
 public:
  explicit Drawn(std::uint32_t seed) : random_(seed) {}

  core::JobDescription job() {
    core::JobDescription job;
    job.name = "n" + std::to_string(random_());
    if (coin()) {
      for (std::uint64_t i = 0, n = 1 + below(4); i < n; ++i) job.command.push_back("x" + text());
    } else {
      job.script = "#!/bin/sh\n" + text();
    }
    job.resources = {.cores = static_cast<std::uint32_t>(1 + below(65'536)),
                     .gpus = static_cast<std::uint32_t>(1 + below(1024)),
                     .gpu_type = coin() ? "a100" : "",
                     .memory_kib = 1024 + below((std::uint64_t{1} << 40) - 1024),
                     .disk_kib = std::uint64_t{1} << (10 + below(30)),
                     .processes = static_cast<std::uint32_t>(1 + below(1'000'000)),
                     .files = static_cast<std::uint32_t>(1 + below(1000))};
    if (coin()) job.container = core::JobContainer{"oci:a@sha256:" + core::to_hex(digest())};
    if (coin()) job.tier = "hpc";
    if (coin()) job.capability = "avx512";
    job.time_limit = core::seconds(1) + core::Duration{static_cast<std::int64_t>(below(1U << 31))};
    add_files(job);
    add_terms(job);
    return job;
  }

 private:
  std::uint64_t below(std::uint64_t end) { return random_() % end; }
  bool coin() { return below(2) == 0; }
  core::Digest digest() {
    core::Digest digest;
    for (auto& byte : digest.bytes) byte = static_cast<std::uint8_t>(below(256));
    return digest;
  }
  std::string text() {
    static const std::vector<std::string> pieces{
        "a", " ", "\n", "\"", "\\", "/", "ü", "€",    "\xf0\x9f\x98\x80", "\x01", "\t", "'",
        "{", "]", ":",  "#",  "no", "0", "~", "\x7f", "\xe2\x80\xa8"};
    std::string drawn;
    for (std::uint64_t i = 0, n = below(12); i < n; ++i) drawn += pieces[below(pieces.size())];
    return drawn;
  }
  void add_files(core::JobDescription& job) {
    for (std::uint64_t i = 0, n = below(4); i < n; ++i) {
      job.inputs.push_back(
          {"in" + std::to_string(i), coin() ? "https://h/x" : "../a b", digest(), coin()});
    }
    for (std::uint64_t i = 0, n = below(4); i < n; ++i) {
      job.outputs.push_back({"out" + std::to_string(i), coin() ? "exact" : "ulp:ulps=8", coin()});
    }
  }
  void add_terms(core::JobDescription& job) {
    job.network = coin();
    if (coin()) job.redundancy.policy = "adaptive";
    if (coin()) job.redundancy.min_quorum = 1 + below(6);
    if (coin()) job.redundancy.delay_bound = core::Duration{static_cast<std::int64_t>(below(1e12))};
    if (coin()) job.redundancy.distinct = std::vector<std::string>{"rack", "machine"};
    if (coin()) job.redundancy.distinct = std::vector<std::string>{};
    if (coin()) job.redundancy.hr = "none";
    if (coin())
      job.money.max_price = core::Credits::from_micro(static_cast<std::int64_t>(random_()));
    job.money.bounty =
        core::Credits::from_micro(static_cast<std::int64_t>(below(1'000'000'000'000'001)));
    if (coin()) job.money.sponsor = "lab";
    if (coin()) job.slurm.account = "physics";
    if (coin()) job.slurm.licenses = "matlab:2,x";
    if (coin()) {
      job.deadline =
          core::Time{core::Duration{static_cast<std::int64_t>(below(std::uint64_t{1} << 57))}};
    } else if (coin()) {
      job.deadline_after = core::seconds(1) + core::Duration{static_cast<std::int64_t>(random_())};
    }
    if (coin()) job.after = {{static_cast<std::uint32_t>(random_())}, {4}};
    if (coin()) job.array = core::JobArray{7, 1'000'000'000, 200'000};
    if (coin()) job.environment = {{"A", text()}, {"_b", text()}};
    if (coin()) job.tags = {{"a tag/~", "ä"}, {"b", ""}};
  }

  std::mt19937 random_;
};

TEST(JobJson, GivesBackDrawnDescriptions) {
  for (std::uint32_t seed = 0; seed < 2000; ++seed) {
    const core::JobDescription job = Drawn(seed).job();
    const std::string json = to_json(job);
    const auto again = parse_job_json(json, "a message");
    ASSERT_TRUE(again) << seed << ": " << again.error().message << "\n" << json;
    ASSERT_EQ(*again, job) << seed << "\n" << json;
    ASSERT_EQ(to_json(*again), json) << seed;
  }
}

TEST(JobJson, IsNotReadInAnyOtherForm) {
  const std::string json = to_json(good_job(full_job()));
  std::string spaced = json;
  spaced.insert(1, " ");
  EXPECT_EQ(error_of(spaced).code, core::ErrorCode::corrupt);
  EXPECT_NE(error_of(spaced).message.find("not in canonical form"), std::string::npos);
  EXPECT_EQ(error_of(json + "\n").code, core::ErrorCode::corrupt);
  Json document = Json::parse(json);
  document.erase("after");
  EXPECT_EQ(error_of(document.dump()).code, core::ErrorCode::corrupt);
  document = Json::parse(json);
  document["time_limit"] = "90m";  // which is written as 1h 30m
  EXPECT_EQ(error_of(document.dump()).code, core::ErrorCode::corrupt);
  document = Json::parse(json);
  document["environment"] = {{"B", "1"}, {"A", "2"}};
  EXPECT_EQ(error_of(document.dump()).code, core::ErrorCode::corrupt);
  document = Json::parse(json);
  document["inputs"][1]["sha256"] = std::string(64, 'A');
  EXPECT_EQ(error_of(document.dump()).code, core::ErrorCode::corrupt);
}

TEST(JobJson, SaysWhatIsWrongWithAMessage) {
  const auto with = [](const std::string& pointer, const Json& value) {
    Json document = Json::parse(to_json(good_job(full_job())));
    document[Json::json_pointer(pointer)] = value;
    return error_of(document.dump());
  };
  EXPECT_EQ(error_of("").code, core::ErrorCode::corrupt);
  EXPECT_EQ(error_of("[]").message,
            "the file must be a mapping that describes a job, found a list");
  EXPECT_EQ(error_of("{\"name\":\"a\",\"name\":\"a\"}").code, core::ErrorCode::corrupt);
  const core::Error unknown = with("/nam", "x");
  EXPECT_EQ(unknown.message, "unknown key 'nam'");
  EXPECT_EQ(unknown.where.file, "a message");
  EXPECT_NE(with("/name", "a b").message.find("'name' must be a name"), std::string::npos);
  EXPECT_NE(with("/name", nullptr).message.find("found nothing"), std::string::npos);
  EXPECT_NE(with("/network", "true").message.find("must be true or false"), std::string::npos);
  EXPECT_NE(with("/network", 1).message.find("must be true or false"), std::string::npos);
  EXPECT_NE(with("/resources/cores", "2").message.find("integer"), std::string::npos);
  EXPECT_NE(with("/resources/cores", 0).message.find("from 1"), std::string::npos);
  EXPECT_NE(with("/resources/cores", 1.5).message.find("integer"), std::string::npos);
  EXPECT_NE(with("/price/max", 1.5).message.find("not in canonical form"), std::string::npos);
  EXPECT_NE(with("/outputs/0/path", "../x").message.find("escapes its directory"),
            std::string::npos);
  EXPECT_NE(with("/command/0", std::string("a\0", 2)).message.find("NUL"), std::string::npos);
  EXPECT_NE(with("/environment/NEXA_X", "1").message.find("reserved"), std::string::npos);
  EXPECT_NE(with("/inputs/1/sha256", nullptr).message.find("64 hexadecimal"), std::string::npos);
  EXPECT_NE(with("/array", "0-99999999").message.find("tasks; the limit"), std::string::npos);
}

TEST(JobJson, HasALimit) {
  EXPECT_EQ(error_of(std::string(std::size_t{9} << 20, ' ')).code, core::ErrorCode::limit_exceeded);
  EXPECT_EQ(error_of(std::string(100'000, '[')).code, core::ErrorCode::limit_exceeded);
}

}  // namespace
}  // namespace nexa::formats::job_json_test
