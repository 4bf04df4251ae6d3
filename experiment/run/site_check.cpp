#include "experiment/run/site_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/text/plain_text.hpp"
#include "base/text/words.hpp"
#include "experiment/run/sim_inputs.hpp"

namespace nexa::experiment {

SiteCheck::SiteCheck(const SimInputs& inputs)
    : is_period_inferred(inputs.period.is_inferred), assumptions(inputs.assumptions) {
  const core::Workload& workload = inputs.workload;
  const auto date = [&](core::Time time) {
    return time == core::never ? ""
                               : formats::timestamp_text(time + core::seconds(workload.origin_s));
  };
  if (inputs.period.is_window || workload.period.end != core::never)
    period.emplace(date(workload.period.start), date(workload.period.end));
  background_jobs = static_cast<std::size_t>(std::ranges::count(workload.is_background, 1));
  if (!inputs.layout) return;
  not_modelled = inputs.layout->conf.not_modelled;
  if (inputs.policies.backfill->slurm_settings() == nullptr && inputs.layout->has_names &&
      !inputs.layout->conf.is_node_table) {
    not_modelled.insert(not_modelled.begin(),
                        "priorities, node weights, limits on running jobs, licenses, "
                        "OverSubscribe, reservations and preemption, which need the policy slurm");
  }
}

std::vector<formats::ReportFact> SiteCheck::facts() const {
  std::vector<formats::ReportFact> facts;
  if (period) {
    facts.push_back(
        {"period", fmt::format("{}{} to {}, from the recorded state", period->first,
                               is_period_inferred ? " (inferred)" : "",
                               period->second.empty() ? "the last job" : period->second)});
  }
  if (background_jobs != 0) {
    facts.push_back(
        {"not reported",
         base::counted(background_jobs, "job") +
             (period ? " that started before the period, came after it, or never started"
                     : " that never started")});
  }
  for (const std::string& setting : not_modelled) facts.push_back({"not modelled", setting});
  for (const std::string& text : assumptions) facts.push_back({"caution", text});
  return facts;
}

std::string SiteCheck::to_text() const {
  return fact_lines(facts()) + fidelity_text(fidelity);
}

formats::ReportSite SiteCheck::for_page() const {
  formats::ReportSite site;
  site.facts = facts();
  site.warnings = fidelity.warnings();
  if (!fidelity.empty()) site.tables.push_back(fidelity.table());
  return site;
}

void SiteCheck::add_to(nlohmann::ordered_json& document) const {
  using Document = nlohmann::ordered_json;
  document["period"] =
      !period ? Document()
              : Document{{"since", period->first},
                         {"until", period->second.empty() ? Document() : Document(period->second)},
                         {"inferred", is_period_inferred}};
  document["jobs_not_reported"] = background_jobs;
  document["not_modelled"] = not_modelled;
  document["cautions"] = assumptions;
  document["fidelity"] = fidelity.to_json();
}

std::string fact_lines(const std::vector<formats::ReportFact>& facts) {
  std::string text;
  std::string last;
  for (const formats::ReportFact& fact : facts) {
    text += base::labelled_line(fact.label == last ? "" : fact.label, base::plain_line(fact.value));
    last = fact.label;
  }
  return text;
}

std::string fidelity_text(const Fidelity& fidelity) {
  constexpr std::size_t most_rows = 13;
  std::string text = fidelity.empty() ? "" : '\n' + formats::to_text(fidelity.table(), most_rows);
  for (const std::string& warning : fidelity.warnings())
    text += base::labelled_line("warning", base::plain_line(warning));
  return text;
}

}  // namespace nexa::experiment
