#include "cli/ledger/attest_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/text/plain_text.hpp"
#include "base/text/rfc3339.hpp"
#include "base/text/words.hpp"
#include "verify/attest/assurance.hpp"
#include "verify/attest/evidence_files.hpp"

namespace nexa::cli {
namespace {

using Json = nlohmann::ordered_json;

const std::string* job_of(const verify::BundleReport& found) {
  if (found.verdict) return &found.verdict->verdict.job;
  return found.attestations.empty() ? nullptr
                                    : &found.attestations.front().attestation.invocation.job;
}

/// The bundle is that of a check, whose replicas have outvoted the Slurm job's own run.
bool is_job_wrong(const verify::JobVerdict& verdict) {
  return verdict.job.starts_with("check-") &&
         std::ranges::count(verdict.invalid, 0U, &verify::Invocation::replica) != 0;
}

bool is_invalid(const verify::BundleReport& found, const verify::Invocation& invocation) {
  return found.verdict && std::ranges::count(found.verdict->verdict.invalid, invocation) != 0;
}

bool was_replaced(const verify::BundleReport& found) {
  return found.has_replaced_verdict ||
         std::ranges::contains(found.verdict->verdict.properties, verify::replaced_property);
}

std::string bundle_failure_text(const AttestReport& report, const verify::BundleFailure& failure) {
  std::string text = report.bundle;
  if (failure.line > 0) text += ':' + std::to_string(failure.line);
  text = base::plain_line(text + ": " + failure.check + ": " + failure.message) + '\n';
  if (!failure.hint.empty()) text += "     = help: " + failure.hint + '\n';
  return text;
}

Json outputs_json(const std::vector<verify::OutputFile>& outputs) {
  Json list = Json::array();
  for (const verify::OutputFile& output : outputs) {
    list.push_back(Json{{"name", output.name}, {"sha256", to_hex(output.sha256)}});
  }
  return list;
}

Json optional_time(const std::optional<core::Time>& time) {
  return time ? Json(base::utc_text(*time)) : Json(nullptr);
}

Json to_json(const verify::CheckedAttestation& checked) {
  const verify::ResultAttestation& attestation = checked.attestation;
  Json json{{"line", checked.line},
            {"invocation", to_text(attestation.invocation)},
            {"node", attestation.node},
            {"key_id", verify::envelope_key_id(checked.key)},
            {"outputs", outputs_json(attestation.outputs)}};
  json["contract"] = nullptr;
  json["comparator"] = nullptr;
  if (attestation.binding) {
    json["contract"] = to_hex(attestation.binding->contract);
    json["comparator"] = attestation.binding->comparator;
  }
  json["started"] = optional_time(attestation.started);
  json["finished"] = optional_time(attestation.finished);
  return json;
}

Json invocations_json(const std::vector<verify::Invocation>& invocations) {
  Json list = Json::array();
  for (const verify::Invocation& each : invocations) list.push_back(to_text(each));
  return list;
}

Json to_json(const verify::CheckedVerdict& checked, std::uint32_t quorum) {
  const verify::JobVerdict& verdict = checked.verdict;
  Json json{{"line", checked.line},
            {"verifier", verdict.verifier},
            {"key_id", verify::envelope_key_id(checked.key)},
            {"time", base::utc_text(verdict.time)},
            {"contract", to_hex(verdict.contract)},
            {"policy", to_hex(verdict.policy)},
            {"properties", verdict.properties},
            {"canonical", to_text(verdict.canonical)},
            {"valid", invocations_json(verdict.valid)},
            {"invalid", invocations_json(verdict.invalid)},
            {"outputs", outputs_json(verdict.outputs)},
            {"nodes_behind", quorum}};
  if (is_job_wrong(verdict)) json["job_is_wrong"] = true;
  for (const verify::UnverifiedPart& each : verdict.unverified) {
    json["unverified"].push_back(Json{{"path", each.path}, {"part", each.part}});
  }
  return json;
}

}  // namespace

AttestConclusion conclusion_of(const AttestReport& report) {
  const verify::BundleReport& found = report.found;
  const core::Assurance proven = verify::proven_assurance(found);
  if (!found.holds()) {
    return {"invalid", exit_failed, proven,
            fmt::format("NOT VERIFIED: {}\n", base::counted(found.failures.size(), "problem"))};
  }
  if (!found.verdict) {
    return {"unverified", exit_impossible, proven,
            fmt::format("valid: {}, no verdict, so the result is unverified\n",
                        base::counted(found.attestations.size(), "attestation"))};
  }
  const verify::JobVerdict& verdict = found.verdict->verdict;
  const std::string nodes = base::counted(proven.compared_with + 1, "node");
  if (is_job_wrong(verdict)) {
    return {"wrong",
            exit_failed,
            {.reason = "its replicas have outvoted the job"},
            fmt::format("the evidence is intact, and the Slurm job is WRONG: {} agree against it\n",
                        nodes)};
  }
  if (!proven.is_verified() && !proven.is_partly()) {
    const bool is_alone = proven.level == core::AssuranceLevel::node_record;
    return {"unverified", exit_impossible, proven,
            fmt::format("the evidence is intact, but the result {} is {}\n{}",
                        to_text(verdict.canonical), verify::assurance_text(proven),
                        is_alone ? fmt::format("     = help: {}\n", verify::comparison_hint) : "")};
  }
  if (!found.uncompared_files.empty()) {
    const std::string reason =
        base::plain_line(fmt::format("'{}' was not compared", found.uncompared_files.front()));
    return {"unverified",
            exit_impossible,
            {.reason = reason},
            fmt::format("the evidence is intact, but {}, so it is unverified\n", reason)};
  }
  if (was_replaced(found) && !report.has_files) {
    return {"replaced",
            exit_impossible,
            {.reason = "the job's first result was replaced"},
            "the evidence is intact, but the job's first result was WRONG and has been replaced\n"
            "     = help: test the files that you have, with --archive or --artifact\n"};
  }
  std::string text = fmt::format("{}: {} for the canonical result {}\n",
                                 proven.is_partly() ? "partly, since some values are unverified"
                                 : proven.partial   ? "verified in part"
                                                    : "verified",
                                 nodes, to_text(verdict.canonical));
  for (const verify::UnverifiedPart& each : verdict.unverified) {
    text += fmt::format("  not compared, so not verified: {}: {}\n", each.path, each.part);
  }
  if (proven.is_partly()) return {"partly", exit_partly, proven, std::move(text)};
  return {"verified", exit_done, proven, std::move(text)};
}

std::string to_text(const AttestReport& report) {
  const verify::BundleReport& found = report.found;
  const std::string* job = job_of(found);
  std::string text =
      fmt::format("{}: {}\n", report.bundle, job != nullptr ? "job " + *job : "unknown job");
  for (const verify::CheckedAttestation& each : found.attestations) {
    text +=
        fmt::format("  line {}  {}  {}, {}{}\n", each.line, to_text(each.attestation.invocation),
                    each.attestation.node, base::counted(each.attestation.outputs.size(), "file"),
                    is_invalid(found, each.attestation.invocation) ? ", invalid" : "");
  }
  if (found.verdict) {
    const verify::JobVerdict& verdict = found.verdict->verdict;
    text += fmt::format("  line {}  verdict by {}, {}\n", found.verdict->line, verdict.verifier,
                        base::utc_text(verdict.time));
    for (const verify::OutputFile& output : verdict.outputs) {
      text += fmt::format("  sha256 {}  {}\n", to_hex(output.sha256), output.name);
    }
  }
  if (!report.archive_comment.empty()) {
    text += "  archive signed: " + report.archive_comment + '\n';
  }
  for (const std::string& note : found.notes) text += "  note: " + base::plain_line(note) + '\n';
  for (const verify::BundleFailure& failure : found.failures) {
    text += bundle_failure_text(report, failure);
  }
  return text + conclusion_of(report).text;
}

std::string to_json(const AttestReport& report) {
  const verify::BundleReport& found = report.found;
  const std::string* job = job_of(found);
  const AttestConclusion conclusion = conclusion_of(report);
  Json document{{"schema", "nexa.attest_verify/1"},
                {"verified", conclusion.exit_code == exit_done},
                {"conclusion", conclusion.word},
                {"bundle", report.bundle},
                {"job", job != nullptr ? Json(*job) : Json(nullptr)},
                {"verdict", nullptr},
                {"attestations", Json::array()},
                {"archive", nullptr},
                {"failures", Json::array()},
                {"notes", found.notes},
                {"checks_passed", found.holds()},
                {"assurance", verify::assurance_json(conclusion.assurance)}};
  if (found.verdict) document["verdict"] = to_json(*found.verdict, found.quorum);
  for (const auto& each : found.attestations) document["attestations"].push_back(to_json(each));
  if (report.archive) {
    document["archive"] = Json{
        {"path", *report.archive},
        {"signed", report.archive_comment.empty() ? Json(nullptr) : Json(report.archive_comment)}};
  }
  for (const verify::BundleFailure& each : found.failures) {
    document["failures"].push_back(Json{{"check", each.check},
                                        {"line", each.line > 0 ? Json(each.line) : Json(nullptr)},
                                        {"message", each.message},
                                        {"hint", each.hint}});
  }
  return document.dump(2, ' ', false, Json::error_handler_t::replace) + '\n';
}

}  // namespace nexa::cli
