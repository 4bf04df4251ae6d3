#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"

/// Values as Slurm's commands and files write them. Nothing is returned for other text, or for a
/// value beyond the limits of `LoggedJobs`.
namespace nexa::formats {

/// `M`, `M:S`, `H:M:S`, `D-H`, `D-H:M` or `D-H:M:S`; `UNLIMITED` and `INFINITE` are
/// `unlimited_time`.
std::optional<core::Duration> parse_slurm_duration(std::string_view text);

/// A number of seconds.
std::optional<core::Duration> parse_seconds(std::string_view text);

/// `2025-03-03T08:00:00`, also with a blank, decimals, `Z` or an offset; or Unix seconds. A time
/// without a zone is taken as UTC.
std::optional<core::Time> parse_timestamp(std::string_view text);

/// The same, or a date alone.
std::optional<core::Time> parse_date_or_time(std::string_view text);
/// `2025-03-03T08:00:00`
std::string timestamp_text(core::Time time);

/// `matlab:2,ansys`, by name in lower case.
std::optional<std::map<std::string, std::uint32_t>> parse_licenses(std::string_view text);

/// `62.50G`; without a unit, MiB.
std::optional<std::uint64_t> parse_slurm_memory_kib(std::string_view text);

/// `12`, or `1.50K`.
std::optional<std::uint32_t> parse_slurm_count(std::string_view text);

struct GpuCount {
  std::string type;  ///< empty: none is named
  std::uint32_t count = 0;
  friend auto operator<=>(const GpuCount&, const GpuCount&) = default;
};

/// The GPUs in `gpu:a100:4(S:0,1),gres/gpu:2,shard:8`.
std::vector<GpuCount> gpus_in_gres(std::string_view gres);

/// `cpu`, `consumer_gpu` or `hpc`.
std::string tier_by_gpus(const std::vector<GpuCount>& gpus);

/// `cpu=4,mem=8G,node=1,gres/gpu=2,gres/gpu:a100=2`
struct Tres {
  std::optional<std::uint32_t> cpus;
  std::optional<std::uint32_t> nodes;
  std::optional<std::uint32_t> gpus;  ///< of all types
  std::optional<std::uint64_t> memory_kib;
  std::vector<GpuCount> typed_gpus;
  std::vector<std::string> others;  ///< names but `billing` and `energy`
  std::string licenses;             ///< for `parse_licenses`; they are among `others` too
  bool has_billing = false;
};
std::optional<Tres> parse_tres(std::string_view text);

/// Whether features meet a `--constraint`. True for one with counts or brackets, which only Slurm
/// can judge.
bool meets_constraint(const std::vector<std::string>& features, std::string_view constraint);

}  // namespace nexa::formats
