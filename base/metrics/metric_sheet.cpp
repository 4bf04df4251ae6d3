#include "base/metrics/metric_sheet.hpp"

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <algorithm>
#include <limits>

namespace nexa::base {

struct MetricSheet::Families {
  prometheus::MetricFamily& named(const std::string& name, const char* help,
                                  prometheus::MetricType type) {
    const std::string full = "nexapod_" + name;
    const auto known =
        std::find_if(all.begin(), all.end(), [&](const auto& one) { return one.name == full; });
    return known != all.end() ? *known
                              : all.emplace_back(prometheus::MetricFamily{full, help, type, {}});
  }
  std::vector<prometheus::MetricFamily> all;
};

MetricSheet::MetricSheet() : families_(std::make_unique<Families>()) {}
MetricSheet::~MetricSheet() = default;

void MetricSheet::add(const std::string& name, const char* help, double value,
                      const Labels& labels) {
  const bool is_counter = name.ends_with("_total");
  auto& samples =
      families_
          ->named(name, help,
                  is_counter ? prometheus::MetricType::Counter : prometheus::MetricType::Gauge)
          .metric;
  std::vector<prometheus::ClientMetric::Label> wanted;
  for (const auto& [label, text] : labels) wanted.push_back({label, text});
  auto sample = std::find_if(samples.begin(), samples.end(),
                             [&](const auto& one) { return one.label == wanted; });
  if (sample == samples.end()) {
    sample = samples.emplace(samples.end());
    sample->label = std::move(wanted);
  }
  (is_counter ? sample->counter.value : sample->gauge.value) += value;
}

void MetricSheet::add(const std::string& name, const char* help, const Histogram& histogram) {
  auto& sample = families_->named(name, help, prometheus::MetricType::Histogram)
                     .metric.emplace_back()
                     .histogram;
  sample.sample_sum = histogram.sum;
  for (std::size_t i = 0; i < histogram.counts.size(); ++i) {
    sample.sample_count += histogram.counts[i];
    const bool is_last = i == histogram.bounds.size();
    sample.bucket.push_back({sample.sample_count, is_last ? std::numeric_limits<double>::infinity()
                                                          : histogram.bounds[i]});
  }
}

std::string MetricSheet::text() const {
  return prometheus::TextSerializer().Serialize(families_->all);
}

}  // namespace nexa::base
