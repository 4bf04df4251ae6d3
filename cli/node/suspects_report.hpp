#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "cli/common/command.hpp"
#include "formats/slurm/sacct_outcomes.hpp"
#include "validator/evidence/node_ranking.hpp"

namespace nexa::cli {

/// What `nexa node suspects` says of a record.
class SuspectsReport {
 public:
  /// `outcomes` must outlive this.
  explicit SuspectsReport(const formats::SacctOutcomes& outcomes)
      : outcomes_(outcomes), ranking_(rank_nodes(outcomes.record)) {}

  [[nodiscard]] std::vector<std::string> warnings() const;
  [[nodiscard]] std::string text(bool lists_all, const GlobalOptions& options) const;
  /// `nexa.node_suspects/1`. The record must have a run.
  [[nodiscard]] nlohmann::ordered_json document() const;

 private:
  using Sign = validator::evidence::Sign;

  [[nodiscard]] std::vector<std::string> summary() const;
  [[nodiscard]] std::vector<std::string> sentences(const Sign& sign) const;
  [[nodiscard]] std::string endings(const Sign& sign) const;
  [[nodiscard]] nlohmann::ordered_json sign_json(const Sign& sign) const;

  const formats::SacctOutcomes& outcomes_;
  validator::evidence::NodeRanking ranking_;
};

}  // namespace nexa::cli
