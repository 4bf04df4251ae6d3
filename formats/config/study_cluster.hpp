#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/yaml/cursor.hpp"
#include "base/yaml/document.hpp"

namespace nexa::formats {

/// The `policy`, `validation` and `credits` of the cluster file that a study starts from.
class StudyCluster {
 public:
  /// `at` is the file's name in the study. Errors go to its diagnostics.
  static std::optional<StudyCluster> load(const base::Cursor& at);

  [[nodiscard]] const std::vector<std::string>& tiers() const { return tiers_; }
  [[nodiscard]] bool has(std::string_view key) const;
  /// Removes from a scenario what a cluster file could set. Keys for simulations alone stay.
  static void remove_rules(base::YamlNode& scenario, base::YamlDocument& document);
  /// Adds the cluster's keys that the scenario lacks.
  void fill_in(base::YamlNode& scenario, base::YamlDocument& document) const;

 private:
  std::shared_ptr<const base::YamlDocument> rules_;
  std::vector<std::string> tiers_;
};

}  // namespace nexa::formats
