// Feeds arbitrary bytes to the readers of slurm.conf, associations, QOS and reservations.

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/os/text_source.hpp"
#include "base/text/loose_text.hpp"
#include "formats/slurm/inferred_settings.hpp"
#include "formats/slurm/job_rules.hpp"
#include "formats/slurm/reservations.hpp"
#include "formats/slurm/sacctmgr.hpp"
#include "formats/slurm/slurm_conf.hpp"

namespace {

using namespace nexa;

void require(bool condition) {
  if (!condition) std::abort();
}

template <class Value>
bool succeeded(const nexa::core::Result<Value>& result) {
  if (!result) require(!result.error().message.empty());
  return result.has_value();
}

/// Not decoded, so that compression or UTF-16 cannot hide an `Include`. workload_fuzz covers those.
base::TextSource text_of(std::string_view bytes) {
  return {base::memory_bytes(bytes, "fuzz.txt"), std::string(bytes)};
}

/// `Include` would open real files. The word may be split by continuation lines or quotes.
bool may_include(std::string_view bytes) {
  std::string letters;
  for (std::string_view rest = bytes; !rest.empty();) {
    std::string_view line = base::take_until(rest, '\n');
    letters += base::lower_case(base::take_until(line, '#'));
  }
  std::erase_if(letters, [](char c) { return c < 'a' || c > 'z'; });
  return letters.find("include") != std::string::npos ||
         base::lower_case(bytes).find("include") != std::string::npos;
}

void check_nodes(const std::vector<std::uint32_t>& nodes, const formats::SlurmConf& conf) {
  for (const std::uint32_t node : nodes) require(node < conf.nodes.size());
}

void check(const formats::SlurmConf& conf) {
  require(!conf.nodes.empty());
  for (const formats::ConfNode& node : conf.nodes) require(node.hardware < conf.hardware.size());
  for (const formats::ConfPartition& partition : conf.partitions) {
    require(std::is_sorted(partition.nodes.begin(), partition.nodes.end()));
    check_nodes(partition.nodes, conf);
  }
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (may_include(bytes)) return 0;
  if (const auto conf = formats::read_slurm_conf(text_of(bytes), {}); succeeded(conf)) check(*conf);

  if (const auto settings = formats::read_inferred_settings(text_of(bytes)); succeeded(settings))
    succeeded(formats::read_inferred_settings(text_of(formats::to_text(*settings))));
  if (const auto rule = formats::parse_job_rule(bytes)) static_cast<void>(rule->takes({}, {}, "p"));
  static_cast<void>(formats::parse_gpu_speeds(std::vector{std::string(bytes)}).has_value());

  auto site = formats::read_slurm_conf(
      text_of("ClusterName=lab\nNodeName=n[1-4] CPUs=4\nPartitionName=p Nodes=ALL\n"), {});
  require(site.has_value());
  for (const auto read_table : {formats::read_associations, formats::read_qos}) {
    auto table = formats::TableReader::open(text_of(bytes));
    if (succeeded(table)) succeeded(read_table(*table, *site));
  }
  const auto reservations = formats::read_reservations(text_of(bytes), *site);
  if (!succeeded(reservations)) return 0;
  for (const nexa::core::SiteReservation& reservation : *reservations) {
    require(reservation.start_s <= reservation.end_s);
    check_nodes(reservation.nodes, *site);
  }
  return 0;
}
