#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "base/text/json_record.hpp"
#include "core/bytes/hex.hpp"
#include "protocol/observed_job.hpp"
#include "validator/checks/sampling.hpp"

// Inline, since the event log needs these without the rest of this module.

namespace nexa::protocol {

inline constexpr std::size_t longest_check_text = 8192;

inline void short_text(base::JsonRecord& json, const char* name, std::string& text) {
  if (!json.has(name, !text.empty())) return;
  json.field(name, text);
  json.require(text.size() <= longest_check_text, name, "a text of at most 8 KiB");
}

inline void file_marks(base::JsonRecord& json, const char* name, std::vector<FileMark>& marks) {
  if (!json.has(name, !marks.empty())) return;
  json.list(name, marks, [](base::JsonRecord& item, FileMark& mark) {
    item.field("name", mark.name);
    item.field("modified_ns", mark.modified_ns);
    if (item.has("content", mark.content != 0)) item.field("content", mark.content);
  });
  json.require(marks.size() <= most_file_marks, name, "at most 10,000 files");
}

inline void check_fields(base::JsonRecord& json, UsedFiles& files) {
  file_marks(json, "read", files.read);
  file_marks(json, "written", files.written);
}

inline void check_fields(base::JsonRecord& json, ObservedJob& job) {
  constexpr std::size_t token_digits = 32;
  json.field("token", job.token);
  json.require(job.token.size() == token_digits &&
                   job.token.find_first_not_of(core::hex_digits) == std::string::npos,
               "token", "32 hexadecimal digits");
  json.field("slurm_job", job.slurm_job);
  json.field("array_job", job.array_job);
  json.field("array_task", job.array_task);
  if (json.has("array_size", job.array_size != 0)) json.field("array_size", job.array_size);
  json.field("restart", job.restart);
  json.field("uid", job.uid);
  json.field("family", job.family);
  json.field("share_ppm", job.share_ppm, 0, validator::checks::whole_ppm);
  json.field("nodes", job.nodes);
  json.require(!job.nodes.empty(), "nodes", "at least one node");
  json.object("slurm", [&](base::JsonRecord& wishes) {
    for (const auto& [name, wish] : core::slurm_wishes) short_text(wishes, name, job.wishes.*wish);
  });
  json.field("ended_us", job.ended);
  json.field("ran_us", job.ran);
  json.field("has_steps", job.has_steps);
  json.field("asks_slurm", job.asks_slurm);
  json.choice("obstacle", job.obstacle, validator::checks::obstacle_names);
  short_text(json, "user", job.user);
  short_text(json, "name", job.name);
  short_text(json, "program", job.program);
  short_text(json, "mail_user", job.mail_user);
  short_text(json, "reason", job.reason);
  short_text(json, "trace", job.trace);
  if (json.has("exit_status", job.exit_status != 0)) json.field("exit_status", job.exit_status);
  check_fields(json, job.files);
}

inline void check_fields(base::JsonRecord& json, CheckReport& report) {
  validator::checks::Finding& finding = report.finding;
  json.field("has_run", finding.has_run);
  json.field("matches_job", finding.matches_job);
  json.field("matches_first", finding.matches_first);
  json.choice("obstacle", finding.obstacle, validator::checks::obstacle_names);
  json.field("may_be_harmless", finding.may_be_harmless);
  json.field("shares_files", finding.shares_files);
  if (json.has("unknown_order", finding.has_unknown_order))
    json.field("unknown_order", finding.has_unknown_order);
  if (json.has("experiment", finding.experiment != validator::checks::Experiment::none)) {
    json.choice("experiment", finding.experiment, validator::checks::experiment_names);
    json.field("may_be_chance", finding.may_be_chance);
  }
  if (json.has("partial", finding.is_partial)) json.field("partial", finding.is_partial);
  json.field("may_retry", report.may_retry);
  json.field("ran_us", report.ran);
  short_text(json, "reason", report.reason);
  short_text(json, "result", report.result);
  short_text(json, "notes", report.notes);
  check_fields(json, report.files);
  if (json.has("claims", !report.claims.empty())) json.field("claims", report.claims);
  json.require(report.claims.size() <= most_claims, "claims", "at most 16 hashes");
  for (const std::string& claim : report.claims)
    json.require(claim.size() == claim_digits, "claims", "hashes of 15 digits");
}

inline void check_fields(base::JsonRecord& json, CheckTask& task) {
  json.object("job", [&](base::JsonRecord& job) { check_fields(job, task.job); });
  json.field("first_result", task.first_result);
  json.field("notice", task.notice);
  json.field("time_limit_us", task.time_limit);
  json.field("own_nodes", task.is_on_own_nodes);
  json.field("notes", task.notes);
  json.field("lessons", task.lessons);
}

}  // namespace nexa::protocol
