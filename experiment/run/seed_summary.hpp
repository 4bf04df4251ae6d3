#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace nexa::experiment {

/// The means and confidence intervals of one scenario's metrics over its seeds.
class SeedSummary {
 public:
  /// `run` is a document of schema `nexa.sim_run/1`.
  void add(const std::string& run);

  /// A table of the main metrics under a heading.
  [[nodiscard]] std::string to_text(const std::string& name) const;
  /// `metrics` has every number of the runs but the measured times, named by its path.
  [[nodiscard]] nlohmann::ordered_json to_json() const;

 private:
  void collect(const nlohmann::ordered_json& object, const std::string& prefix);

  std::vector<nlohmann::ordered_json> runs_;
  std::map<std::string, std::vector<double>> samples_;
};

}  // namespace nexa::experiment
