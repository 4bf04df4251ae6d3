#include "formats/job/fingerprint.hpp"

#include <gtest/gtest.h>

#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>

#include "formats/job/fields.hpp"
#include "formats/job/workflow_file.hpp"

namespace nexa::formats::fingerprint_test {
namespace {

using Json = nlohmann::ordered_json;
using Scope = job::Fingerprint::Scope;

/// The pointers of all values that a job can have, with lists as their first item.
void collect(const base::Shape& shape, const std::string& pointer, std::set<std::string>& found) {
  if (shape.kind == base::ShapeKind::one_of) return collect(shape.parts.back(), pointer, found);
  if (shape.kind == base::ShapeKind::list) return collect(shape.parts[0], pointer + "/0", found);
  if (shape.fields.empty()) found.insert(shape.open ? pointer + "/x" : pointer);
  for (const base::FieldShape& field : shape.fields)
    collect(field.shape, pointer + '/' + field.key, found);
}

/// The job with another value for one key, which must reach its canonical form.
core::JobDescription changed(Json keys, const std::string& pointer) {
  const core::JobDescription before = decode_step_json(keys).value();
  for (const Json& value : Json::array({7, "7m", "7 GiB", true, false, "native", "fixed", "rack",
                                        "isa", std::string(64, 'b')})) {
    keys[Json::json_pointer(pointer)] = value;
    const auto job = decode_step_json(keys);
    if (!job || *job == before) continue;
    EXPECT_TRUE(decode_step_json(job::canonical_json(*job)).value() == *job) << pointer;
    return *job;
  }
  ADD_FAILURE() << "no value fits " << pointer;
  return before;
}

TEST(Fingerprint, NoticesEveryKey) {
  Json uploaded =
      Json::parse(R"({"name": "a", "outputs": [{"path": "o"}], "array": {"range": "0-1"},
                                  "inputs": [{"from": "job://1_all", "name": "i"}]})");
  Json gathering = uploaded;
  uploaded["inputs"][0].update({{"from", "i"}, {"sha256", std::string(64, 'a')}});
  gathering["inputs"][0]["gathered"] =
      Json::parse(R"({"indexes": "0", "jobs": "1", "naming": {"name_by": ["index"]}})");
  std::set<std::string> pointers;
  collect(job::file_table().shape(), "", pointers);
  EXPECT_GE(pointers.size(), 80U);
  std::set<std::string> outlasted;
  for (const std::string& pointer : pointers) {
    // The sources of tasks become each job's variables, inputs and index.
    const bool defines_tasks = pointer.starts_with("/array/") && pointer != "/array/max_failures" &&
                               pointer != "/array/name_by/0";
    if (pointer == "/version" || defines_tasks) continue;
    const bool is_source = pointer.starts_with("/inputs/0/gathered") || pointer == "/inputs/0/from";
    const Json& keys = is_source ? gathering : uploaded;
    const job::Fingerprint before(decode_step_json(keys).value(), 0);
    const job::Fingerprint after(changed(keys, pointer), 0);
    EXPECT_FALSE(after.changes_since(before, Scope::whole).empty()) << pointer;
    if (after.changes_since(before, Scope::result).empty())
      outlasted.insert(after.changes_since(before, Scope::whole).at(0));
  }
  EXPECT_EQ(outlasted,
            (std::set<std::string>{"'array.max_failures'", "'deadline'", "'offsite'", "'price'",
                                   "'provider'", "'resources.disk'", "'resources.exclusive'",
                                   "'resources.files'", "'resources.gpu_memory'",
                                   "'resources.memory'", "'resources.processes'", "'slurm'",
                                   "'tags'", "'tier'", "'time_limit'"}));
}

TEST(Fingerprint, HasTheIndexOnlyIfTheTaskGetsIt) {
  core::JobDescription job;
  const auto may_move = [&] {
    return job::Fingerprint(job, 1).changes_since({job, 0}, Scope::whole).empty();
  };
  job.array.emplace();
  EXPECT_FALSE(may_move());
  job.array->name_by = {"sample"};
  EXPECT_TRUE(may_move());
  job.script = "export NEXA_ARRAY_INDEX";
  EXPECT_FALSE(may_move());
}

}  // namespace
}  // namespace nexa::formats::fingerprint_test
