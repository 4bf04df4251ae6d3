#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "core/big_endian.hpp"
#include "daemon/verify/examination.hpp"
#include "io/text/hex.hpp"
#include "io/text/json_fields.hpp"
#include "io/text/strict_json.hpp"

namespace nexa::daemon {
namespace {

using core::Result;
using Json = nlohmann::ordered_json;

const std::string examination_name = "examination";

core::Digest digest_in(io::JsonFields& fields, std::string_view name) {
  const auto digest = io::digest_of_hex(fields.text(name));
  if (!digest) fields.fail(name, "a digest");
  return digest.value_or(core::Digest{});
}

bool flag_in(const Json& json, io::JsonFields& fields, std::string_view name) {
  const auto member = json.find(std::string(name));
  if (member != json.end() && member->is_boolean()) return member->get<bool>();
  fields.fail(name, "true or false");
  return false;
}

std::int64_t whole_in(const Json& json, io::JsonFields& fields, std::string_view name) {
  const auto member = json.find(std::string(name));
  if (member != json.end() && member->is_number_integer()) return member->get<std::int64_t>();
  fields.fail(name, "a whole number");
  return 0;
}

std::uint32_t number32_in(io::JsonFields& fields, std::string_view name) {
  const std::uint64_t number = fields.number(name);
  if (number > UINT32_MAX) fields.fail(name, "a number below 2^32");
  return static_cast<std::uint32_t>(number);
}

}  // namespace

std::string to_json(const Examination& wanted) {
  Json json{{"folder", wanted.folder},
            {"commitment", core::to_hex(wanted.commitment)},
            {"node_key", io::hex_of(wanted.node_key)},
            {"node", wanted.node_uri},
            {"job", wanted.invocation.job},
            {"replica", wanted.invocation.replica},
            {"attempt", wanted.invocation.attempt},
            {"contract", core::to_hex(wanted.binding.contract)},
            {"nonce", wanted.binding.nonce},
            {"comparator", wanted.binding.comparator},
            {"files", wanted.files},
            {"exact", wanted.exact},
            {"handed_in", wanted.handed_in}};
  json["outputs"] = Json::array();
  for (std::size_t i = 0; i < wanted.outputs.size(); ++i) {
    const core::JobOutput& output = wanted.outputs[i];
    Json one{{"path", output.path},         {"comparator", output.comparator},
             {"optional", output.optional}, {"compare", output.compare},
             {"unpack", output.unpack},     {"ignore_lines", output.ignore_lines}};
    if (wanted.submitted_comparators.contains(i)) {
      one["submitted"] = wanted.submitted_comparators.at(i);
    }
    json["outputs"].push_back(std::move(one));
  }
  json["earlier"] = Json::array();
  for (const EarlierResult& earlier : wanted.earlier) {
    json["earlier"].push_back({{"replica", earlier.replica.value},
                               {"folder", earlier.folder},
                               {"digest", core::to_hex(earlier.digest)}});
  }
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Result<Examination> parse_examination(std::string_view text) {
  const auto json = io::parse_strict_json(text, examination_name);
  if (!json) return json.error();
  io::JsonFields fields(*json, examination_name, "");
  Examination wanted;
  wanted.folder = fields.text("folder");
  wanted.commitment = digest_in(fields, "commitment");
  // A public key is as long as a digest.
  wanted.node_key = digest_in(fields, "node_key").bytes;
  wanted.node_uri = fields.text("node");
  wanted.invocation.job = fields.text("job");
  wanted.invocation.replica = number32_in(fields, "replica");
  wanted.invocation.attempt = number32_in(fields, "attempt");
  wanted.binding.contract = digest_in(fields, "contract");
  wanted.binding.nonce = fields.text("nonce");
  wanted.binding.comparator = fields.text("comparator");
  wanted.files = fields.number("files");
  wanted.exact = flag_in(*json, fields, "exact");
  wanted.handed_in = flag_in(*json, fields, "handed_in");
  for (const Json& item : fields.array("outputs")) {
    io::JsonFields one(item, examination_name, "outputs");
    core::JobOutput output;
    output.path = one.text("path");
    output.comparator = one.text("comparator");
    output.optional = flag_in(item, one, "optional");
    output.compare = flag_in(item, one, "compare");
    output.unpack = flag_in(item, one, "unpack");
    for (const Json& pattern : one.array("ignore_lines")) {
      if (!pattern.is_string()) one.fail("ignore_lines", "a list of texts");
      if (pattern.is_string()) output.ignore_lines.push_back(pattern.get<std::string>());
    }
    if (one.has("submitted")) {
      wanted.submitted_comparators[wanted.outputs.size()] = one.text("submitted");
    }
    fields.adopt(one);
    wanted.outputs.push_back(std::move(output));
  }
  for (const Json& item : fields.array("earlier")) {
    io::JsonFields one(item, examination_name, "earlier");
    EarlierResult earlier;
    earlier.replica = core::ReplicaId{number32_in(one, "replica")};
    earlier.folder = one.text("folder");
    earlier.digest = digest_in(one, "digest");
    fields.adopt(one);
    wanted.earlier.push_back(std::move(earlier));
  }
  if (fields.error()) return *fields.error();
  return wanted;
}

std::string to_json(const Examined& examined) {
  Json json{{"proven", examined.proven}, {"problem", examined.problem}};
  json["digest"] = core::to_hex(examined.digest);
  json["envelope"] = examined.envelope;
  json["comparisons"] = Json::array();
  for (const ResultComparison& one : examined.comparisons) {
    json["comparisons"].push_back({{"other", one.other.value},
                                   {"equal", one.equal},
                                   {"distance", one.distance},
                                   {"lean_permille", one.lean_permille},
                                   {"reason", one.reason}});
  }
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Result<Examined> parse_examined(std::string_view text) {
  const auto json = io::parse_strict_json(text, examination_name);
  if (!json) return json.error();
  io::JsonFields fields(*json, examination_name, "");
  Examined examined;
  examined.proven = flag_in(*json, fields, "proven");
  examined.problem = fields.text("problem");
  examined.digest = digest_in(fields, "digest");
  examined.envelope = fields.text("envelope");
  for (const Json& item : fields.array("comparisons")) {
    io::JsonFields one(item, examination_name, "comparisons");
    ResultComparison comparison;
    comparison.other = core::ReplicaId{number32_in(one, "other")};
    comparison.equal = flag_in(item, one, "equal");
    comparison.distance = one.number("distance");
    comparison.lean_permille = static_cast<std::int32_t>(whole_in(item, one, "lean_permille"));
    comparison.reason = one.text("reason");
    fields.adopt(one);
    examined.comparisons.push_back(std::move(comparison));
  }
  if (fields.error()) return *fields.error();
  return examined;
}

}  // namespace nexa::daemon
