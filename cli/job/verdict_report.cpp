#include "cli/job/verdict_report.hpp"

#include <fmt/format.h>

#include <array>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "cli/common/table.hpp"
#include "cli/job/assurance_report.hpp"
#include "cli/job/class_report.hpp"
#include "cli/job/diagnosis_report.hpp"
#include "cli/job/job_purge.hpp"
#include "verify/attest/assurance.hpp"

namespace nexa::cli {
namespace {

constexpr std::size_t short_digest = 12;

std::string digest_cell(const Answered& object) {
  const std::string digest = cell(object, "digest");
  return digest.size() > short_digest ? digest.substr(0, short_digest) + "…" : digest;
}

std::string wall_cell(const Answered& replica) {
  const auto wall = number_in(member(replica, "usage"), "wall_us");
  return wall ? fmt::format("{:.3f} s", static_cast<double>(*wall) / 1e6) : "-";
}

/// `agrees with 1`, and for a replica that failed what happened.
std::string ground_cell(const Answered& replica) {
  const Answered& failure = member(replica, "failure");
  if (failure.is_object()) {
    return cell(failure, "how") + ": " + cell(failure, "message");
  }
  const std::string ground = text_in(replica, "ground");
  if (ground.empty() || ground == "none") return "-";
  const auto against = number_in(replica, "against");
  const bool with_whom = against && *against > 0 && against != number_in(replica, "replica");
  return with_whom ? fmt::format("{} (replica {})", shown(ground), *against) : shown(ground);
}

std::string ledger_text(const Answered& verdict, const GlobalOptions& options) {
  const Answered& ledger = member(verdict, "ledger");
  if (!ledger.is_object()) return "";
  std::string text = base::labelled_line("ledger", cell(ledger, "journal"));
  Table table({"ENTRY", "WHAT", "KIND", "AMOUNT", "FROM", "TO"});
  for (const Answered& entry : rows_in(ledger, "entries")) {
    table.add({cell(entry, "entry"), cell(entry, "what"), cell(entry, "kind"),
               cell(entry, "amount"), cell(entry, "from"), cell(entry, "to")});
  }
  return text + table.text(options);
}

/// The `why` of a verdict in plain words. One of a later release is shown as it is.
std::string cause_text(const std::string& why) {
  if (why == "poison") return "it fails on several nodes";
  if (why == "too_many_errors") return "too many replicas failed";
  if (why == "too_many_replicas") return "it reached its limit of replicas";
  if (why == "no_agreement") return "the results do not agree";
  if (why == "unplaceable") return "no node can run a further replica";
  if (why == "arbiters_disagree") return "the trusted nodes disagree";
  if (why == "nondeterministic") return "its results differ from run to run";
  if (why == "wrong_answer") return "the result is not the known answer";
  return shown(why);
}

}  // namespace

std::string verdict_line(const Answered& verdict) {
  std::string text = fmt::format("job {}: {}", cell(verdict, "job"), cell(verdict, "outcome"));
  const std::string rule = text_in(verdict, "rule");
  if (!rule.empty() && rule != "none") text += " by " + shown(rule);
  const std::string why = text_in(verdict, "why");
  if (!why.empty() && why != "none") text += ", " + cause_text(why);
  std::string reason = shown(text_in(verdict, "reason"));
  constexpr std::string_view said_by_cause = "its results differ; ";
  if (reason.starts_with(said_by_cause)) reason.erase(0, said_by_cause.size());
  if (!reason.empty()) text += ": " + reason;
  const Answered& quorum = member(verdict, "quorum");
  if (number_in(quorum, "of").value_or(0) > 0) {
    text += fmt::format(", {} of {} replicas agree", cell(quorum, "agreeing"), cell(quorum, "of"));
  }
  if (text_in(verdict, "outcome") == "accepted" && lacks_comparison(verdict)) {
    return text + ", not verified\n";
  }
  if (verify::assurance_in(verdict).value_or({}).is_partly()) text += ", partly verified";
  if (flag_in(verdict, "confirmed")) text += ", confirmed by a trusted node";
  return text + '\n';
}

std::string verdict_replicas(const Answered& verdict, const GlobalOptions& options) {
  Table table({"REPLICA", "NODE", "OWNER", "TIER", "PURPOSE", "STATE", "WALL", "DIGEST", "GROUND"});
  for (const Answered& replica : rows_in(verdict, "replicas")) {
    table.add({cell(replica, "replica"), cell(replica, "node"), cell(replica, "owner"),
               cell(replica, "tier"), cell(replica, "purpose"), cell(replica, "state"),
               wall_cell(replica), digest_cell(replica), ground_cell(replica)});
  }
  return table.text(options);
}

std::string verdict_comparisons(const Answered& verdict, bool all) {
  std::string text;
  for (const Answered& each : rows_in(verdict, "comparisons")) {
    const auto distance = number_in(each, "distance_ppm");
    if (!all && !distance) continue;
    std::string line = fmt::format("{} {} {}", cell(each, "a"), flag_in(each, "equal") ? "=" : "≠",
                                   cell(each, "b"));
    if (!text_in(each, "reason").empty()) line += "  " + cell(each, "reason");
    if (distance) line += "  distance " + base::decimal_text(*distance, 6);
    text += base::labelled_line(text.empty() ? "compared" : "", line);
  }
  return text;
}

std::string verdict_failures(const Answered& verdict) {
  std::string text;
  for (const Answered& replica : rows_in(verdict, "replicas")) {
    if (!member(replica, "failure").is_object()) continue;
    text += fmt::format("  replica {} on {}: {}\n", cell(replica, "replica"), cell(replica, "node"),
                        ground_cell(replica));
  }
  return text;
}

std::string failure_log_line(const Answered& verdict) {
  if (text_in(verdict, "outcome") != "failed") return "";
  for (const Answered& replica : rows_in(verdict, "replicas")) {
    if (!member(replica, "failure").is_object()) continue;
    const std::string which = cell(verdict, "job") + " --replica " + cell(replica, "replica");
    std::string text = base::labelled_line("log", "nexa job log " + which + " --stderr");
    if (!flag_in(replica, "kept_files")) return text;
    return text +
           base::labelled_line("files", "nexa job result " + which + " --output DIR  (unverified)");
  }
  return "";
}

std::string money_text(const Answered& answer) {
  const Answered& money = member(answer, "money");
  constexpr std::array<std::pair<const char*, const char*>, 7> parts{
      {{"held", "held"},
       {"reward", "reward"},
       {"pending", "of which pending"},
       {"fee", "fee"},
       {"arbitration", "arbitration"},
       {"bounty_paid", "bounty"},
       {"refund", "refund"}}};
  std::string text;
  for (const auto& [name, label] : parts) {
    if (member(money, name).is_null()) continue;
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", label, cell(money, name));
  }
  return text;
}

std::string cost_cell(const Answered& verdict) {
  const Answered& money = member(verdict, "money");
  core::Credits cost;
  bool any = false;
  for (const char* name : {"reward", "fee", "arbitration", "bounty_paid"}) {
    const auto amount = base::parse_credits(text_in(money, name));
    if (!amount) continue;
    cost += *amount;
    any = true;
  }
  if (!any) return "-";
  const auto held = base::parse_credits(text_in(money, "in_escrow"));
  return base::to_text(cost) + (held && *held > core::Credits{} ? " so far" : "");
}

std::string verdict_text(const Answered& verdict, const GlobalOptions& options) {
  if (options.parsable) return verdict_replicas(verdict, options);
  std::string text = verdict_line(verdict) + assurance_lines(verdict);
  if (!text_in(verdict, "digest").empty()) {
    text += base::labelled_line("digest", cell(verdict, "digest"));
    text += base::labelled_line("canonical", "replica " + cell(verdict, "canonical"));
  }
  text += base::labelled_line("decided", time_cell(verdict, "decided_us")) + purged_line(verdict);
  text += verdict_replicas(verdict, options);
  text += verdict_comparisons(verdict, true);
  text += diagnosis_text(verdict, SubmittedBy::job_file) +
          host_class_text(verdict, SubmittedBy::job_file) + replica_outputs_text(verdict) +
          unverified_text(verdict, true) + warnings_text(verdict);
  const std::string money = money_text(verdict);
  if (!money.empty()) text += base::labelled_line("credits", money);
  text += ledger_text(verdict, options);
  for (const Answered& revised : rows_in(verdict, "revised")) {
    text += base::labelled_line(
        "revised",
        fmt::format("{}  {}: the result {}", time_cell(revised, "time_us"), cell(revised, "why"),
                    flag_in(revised, "canonical_changed") ? "was replaced" : "stands"));
  }
  return text;
}

}  // namespace nexa::cli
