#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "experiment/run/fidelity.hpp"
#include "formats/results/report.hpp"

namespace nexa::experiment {

struct SimInputs;

/// What a reader must know before trusting the results for a site: what is simulated, what is not,
/// and how well the simulation matches the record.
struct SiteCheck {
  SiteCheck() = default;
  explicit SiteCheck(const SimInputs& inputs);

  /// Start and end, if the run reports on a part of a job log. The end may be empty.
  std::optional<std::pair<std::string, std::string>> period;
  bool is_period_inferred = false;
  std::size_t background_jobs = 0;
  std::vector<std::string> not_modelled;
  std::vector<std::string> assumptions;
  Fidelity fidelity;

  /// All but the fidelity.
  [[nodiscard]] std::vector<formats::ReportFact> facts() const;
  [[nodiscard]] std::string to_text() const;
  [[nodiscard]] formats::ReportSite for_page() const;
  void add_to(nlohmann::ordered_json& document) const;
};

/// Lines of a summary. A repeated label is left out.
std::string fact_lines(const std::vector<formats::ReportFact>& facts);

/// The table and the warnings, after an empty line. Empty if there is neither.
std::string fidelity_text(const Fidelity& fidelity);

}  // namespace nexa::experiment
