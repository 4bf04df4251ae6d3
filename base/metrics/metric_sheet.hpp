#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/metrics/histogram.hpp"

namespace nexa::base {

/// Collects the samples of one scrape, and writes them in the Prometheus text format.
class MetricSheet {
 public:
  using Labels = std::vector<std::pair<std::string, std::string>>;

  MetricSheet();
  MetricSheet(const MetricSheet&) = delete;
  MetricSheet& operator=(const MetricSheet&) = delete;
  ~MetricSheet();

  /// Adds to the sample with these labels. A name that ends in `_total` is a counter, any other a
  /// gauge. `nexapod_` is put before it.
  void add(const std::string& name, const char* help, double value, const Labels& labels = {});
  void add(const std::string& name, const char* help, const Histogram& histogram);
  [[nodiscard]] std::string text() const;

 private:
  struct Families;
  std::unique_ptr<Families> families_;
};

}  // namespace nexa::base
