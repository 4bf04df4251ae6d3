// Descriptors of NexaPod, in the nested form of its protocol and the flat one of its messages.

#include <gtest/gtest.h>

#include <string>

#include "base/text/rfc3339.hpp"
#include "formats/job/job_file.hpp"
#include "tests/formats/job/job_samples.hpp"

namespace nexa::formats::job_nexapod_test {
namespace {

using base::testing::find_error;
using testing::good_job;
using testing::wrong_job;

const std::string image = "nexapod/alphafold@sha256:" + std::string(testing::hex_pin);

/// A descriptor with every key that has a counterpart here.
std::string nested(const std::string& more = {}) {
  return "{\n"
         " \"schema_version\": \"1.0\",\n"
         " \"job_id\": \"fold_protein_001\",\n"
         " \"type\": \"protein_folding\",\n"
         " \"title\": \"Spike\",\n"
         " \"execution\": {\"docker_image\": \"" +
         image +
         "\", \"command\": [\"python\", \"fold.py\"], \"timeout_seconds\": 3600, "
         "\"estimated_flops\": 1.2e12},\n"
         " \"requirements\": {\"min_tier\": \"CONSUMER_GPU\", \"min_memory_gb\": 8, "
         "\"min_storage_gb\": 0.5, \"gpu_required\": true, \"special_hardware\": []},\n"
         " \"data\": {\"input_files\": [\"a.fasta\", \"params.json\"], "
         "\"expected_outputs\": [\"structure.pdb\", \"confidence.json\"]},\n"
         " \"validation\": {\"tolerance\": 0.01, \"redundancy_factor\": 3},\n"
         " \"metadata\": {\"priority\": \"normal\", \"deadline\": 1640998800, "
         "\"tags\": [\"covid19\", \"biology\"]},\n"
         " \"timestamp\": 1640995200" +
         more + "\n}\n";
}

TEST(NexapodDescriptor, MeansTheSameHere) {
  const core::JobDescription job = good_job(nested());
  EXPECT_EQ(job.name, "fold_protein_001");
  ASSERT_TRUE(job.container);
  EXPECT_EQ(job.container->image, "docker://" + image);
  EXPECT_EQ(job.command, (std::vector<std::string>{"python", "fold.py"}));
  EXPECT_EQ(job.time_limit, core::seconds(3600));
  EXPECT_EQ(job.tier, "consumer_gpu");
  EXPECT_EQ(job.resources.memory_kib, 8U << 20);
  EXPECT_EQ(job.resources.disk_kib, 512U << 10);
  EXPECT_EQ(job.resources.gpus, 1U);
  const std::vector<core::JobInput> inputs{{"a.fasta", "a.fasta", {}, false},
                                           {"params.json", "params.json", {}, false}};
  EXPECT_EQ(job.inputs, inputs);
  const std::vector<core::JobOutput> outputs{{"structure.pdb", "absrel:rtol=0.01", false},
                                             {"confidence.json", "absrel:rtol=0.01", false}};
  EXPECT_EQ(job.outputs, outputs);
  EXPECT_EQ(job.redundancy.target_nresults, 3U);
  EXPECT_EQ(job.redundancy.min_quorum, 3U);
  ASSERT_TRUE(job.deadline);
  EXPECT_EQ(base::utc_text(*job.deadline), "2022-01-01T01:00:00Z");
  const std::vector<std::pair<std::string, std::string>> tags{{"biology", ""},
                                                              {"covid19", ""},
                                                              {"estimated_flops", "1.2e12"},
                                                              {"timestamp", "1640995200"},
                                                              {"title", "Spike"},
                                                              {"type", "protein_folding"}};
  EXPECT_EQ(job.tags, tags);
}

TEST(NexapodDescriptor, IsReadInItsFlatFormToo) {
  const core::JobDescription job = good_job(
      "{\"schema_version\": \"1.0\", \"job_id\": \"fold\", \"type\": \"protein\", "
      "\"input_files\": [\"a.fasta\"], \"docker_image\": \"oci:images/" +
      image +
      "\", \"estimated_flops\": 1.2e12, \"tier\": \"HPC\", \"requirements\": {\"gpu\": true, "
      "\"ram_gb\": 7.5}, \"tolerance\": 0, \"command\": [\"fold\"], "
      "\"expected_outputs\": [\"r\"], \"redundancy_factor\": 1}");
  EXPECT_EQ(job.tier, "hpc");
  EXPECT_EQ(job.resources.memory_kib, 7'864'320U);
  EXPECT_EQ(job.outputs.at(0).comparator, "exact");
  EXPECT_EQ(job.redundancy.policy, "adaptive");
  EXPECT_EQ(job.redundancy.min_quorum, 1U);
  EXPECT_TRUE(job.container->image.starts_with("oci:images/"));
}

TEST(NexapodDescriptor, IsToldWhatItLacks) {
  // What the project's own example says.
  const base::Diagnostics found = wrong_job(
      "{\n"
      "  \"schema_version\": \"1.0\",\n"
      "  \"job_id\": \"fold_ensemble_v1\",\n"
      "  \"type\": \"protein_folding\",\n"
      "  \"input_files\": [\"input1.fasta\", \"params.json\"],\n"
      "  \"docker_image\": \"nexapod/folding:latest\",\n"
      "  \"estimated_flops\": 1.2e12,\n"
      "  \"tier\": 1,\n"
      "  \"requirements\": {\"gpu\": true, \"ram_gb\": 8},\n"
      "  \"input_uri\": \"s3://nexapod-inputs/fold_ensemble_v1/\",\n"
      "  \"tolerance\": 0.01,\n"
      "  \"credit_rate\": 1.0\n"
      "}\n");
  find_error(found, 1, 1, "lists no outputs");
  find_error(found, 1, 1, "neither 'command' nor 'script'");
  find_error(found, 6, 19, "'docker://nexapod/folding:latest' has no digest");
  find_error(found, 8, 11, "must be CPU or CONSUMER_GPU or HPC");
  find_error(found, 10, 16, "each network input needs a sha256");
  find_error(found, 12, 18, "'credit_rate' is not supported");
  EXPECT_EQ(found.count(), 6U) << found.to_text();
}

TEST(NexapodDescriptor, IsCompletedByOurKeys) {
  const std::string pin(testing::hex_pin);
  const std::string addition =
      ",\n \"nexa\": {\"price\": {\"max\": 5}, \"inputs\": [{\"from\": \"https://h/a.fasta\", "
      "\"sha256\": \"" +
      pin +
      "\"}, \"params.json\", \"check.py\"], \"outputs\": "
      "[\"confidence.json\", {\"path\": \"structure.pdb\", "
      "\"comparator\": \"script:path=check.py\"}]}";
  const core::JobDescription job = good_job(nested(addition));
  EXPECT_EQ(job.inputs.size(), 3U);
  EXPECT_TRUE(job.inputs[0].sha256);
  EXPECT_EQ(job.outputs.at(1).comparator, "script:path=check.py");
  EXPECT_EQ(job.money.max_price, core::Credits::whole(5));
  const base::Diagnostics found =
      wrong_job(nested(",\n \"nexa\": {\"inputs\": [\"params.json\"], \"outputs\": [\"x\"]}"));
  find_error(found, 8, 27, "'a.fasta' is missing from 'nexa.inputs'");
  EXPECT_EQ(found.count(), 3U) << found.to_text();
}

TEST(NexapodDescriptor, IsRefusedWhereAJobHereCannotFollow) {
  const auto only = [](const std::string& more, std::string_view message) {
    const base::Diagnostics found = wrong_job(nested(",\n " + more));
    ASSERT_EQ(found.count(), 1U) << found.to_text();
    EXPECT_NE(found.entries()[0].message.find(message), std::string::npos) << found.to_text();
    EXPECT_EQ(found.entries()[0].line, 12) << found.to_text();
  };
  only("\"incentives\": {\"credit_rate\": 1.0}", "'incentives' is not supported");
  only("\"signature\": \"aa\"", "'signature' is not supported");
  only("\"docker_image\": \"x\"", "'docker_image' belongs under 'execution'");
  only("\"quantum_requirements\": {}", "unknown key 'quantum_requirements'");
  const base::Diagnostics found = wrong_job(
      "job_id: a\nexecution: {command: [x]}\ndata: {output_path: /results/, expected_outputs: "
      "[/r]}\n"
      "validation: {result_checker: judge}\nrequirements: {min_tier: hpc, gpus: 2}\n"
      "metadata: {priority: high}\n");
  find_error(found, 3, 21, "'data.output_path' is not supported");
  find_error(found, 3, 51, "is absolute");
  find_error(found, 4, 30, "'validation.result_checker' is not supported");
  find_error(found, 5, 26, "must be CPU or CONSUMER_GPU or HPC");
  find_error(found, 5, 31, "unknown key 'requirements.gpus'");
  find_error(found, 6, 22, "must be normal");
  EXPECT_EQ(found.count(), 6U) << found.to_text();
}

TEST(NexapodDescriptor, SurvivesParametersOfAnotherKind) {
  for (const char* text : {"job_id: []\nexecution: 1\n", "docker_image: {}\n", "execution: []\n",
                           "job_id: a\nnexa: 5\ndata: [x]\n", "schema_version: 2\n"}) {
    EXPECT_GE(wrong_job(text).count(), 1U);
  }
}

TEST(NexapodId, NamesTheJobInPlaceOfJobId) {
  const std::string rest =
      R"("command": ["true"], "expected_outputs": ["r"], "docker_image": ")" + image + "\"}";
  EXPECT_EQ(good_job(R"({"id": "a", )" + rest).name, "a");
  find_error(wrong_job(R"({"id": "a", "job_id": "b", )" + rest), 1, 1, "either 'job_id' or 'id'");
}

}  // namespace
}  // namespace nexa::formats::job_nexapod_test
