#include "formats/slurm/slurm_values.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>

#include "base/text/loose_text.hpp"
#include "formats/records/logged_jobs.hpp"
#include "tier/gpu_class.hpp"

namespace nexa::formats {
namespace {

/// A number times 1024 to the power that its suffix has in `units`.
std::optional<double> with_binary_suffix(std::string_view text, std::string_view units,
                                         int otherwise) {
  int power = otherwise;
  if (const std::size_t unit =
          text.empty() ? units.npos : units.find(base::lower_case(text.back()));
      unit != units.npos) {
    power = static_cast<int>(unit);
    text.remove_suffix(1);
  }
  const auto whole = base::whole_number_in(text);
  const auto number = whole ? std::optional<double>(*whole) : base::real_number_in(text);
  if (!number || *number < 0) return std::nullopt;
  return std::ldexp(*number, 10 * power);
}

/// `Z`, `+01`, `+0100` or `-01:00`; in seconds.
std::optional<std::int64_t> zone_offset(std::string_view zone) {
  if (zone.empty() || zone == "Z") return 0;
  const auto hours = base::whole_number_in(zone.substr(1, 2));
  const auto minutes = zone.size() >= 5 ? base::whole_number_in(zone.substr(zone.size() - 2)) : 0;
  if (!hours || !minutes || zone.size() > 6 || (zone[0] != '+' && zone[0] != '-'))
    return std::nullopt;
  return (zone[0] == '-' ? -60 : 60) * std::int64_t{*hours * 60 + *minutes};
}

/// Slurm applies `&` and `|` from left to right. Consumes `text` up to a closing parenthesis.
bool evaluate_constraint(const std::vector<std::string>& features, std::string_view& text,
                         int depth) {
  constexpr int deepest = 16;
  bool value = true;
  for (char operation = '&';;) {
    bool operand = false;
    if (text.starts_with('(') && depth < deepest) {
      text.remove_prefix(1);
      operand = evaluate_constraint(features, text, depth + 1);
    } else {
      const std::string_view name = text.substr(0, text.find_first_of("&|,)"));
      operand = std::count(features.begin(), features.end(), name) != 0;
      text.remove_prefix(name.size());
    }
    value = operation == '|' ? value || operand : value && operand;
    if (text.empty()) return value;
    operation = text.front();
    text.remove_prefix(1);
    if (operation == ')') return value;
  }
}

}  // namespace

std::optional<core::Duration> parse_seconds(std::string_view text) {
  const auto seconds = base::real_number_in(text);
  if (!seconds || std::abs(*seconds) > LoggedJobs::most_seconds) return std::nullopt;
  return core::Duration{std::llround(*seconds * 1e6)};
}

std::optional<core::Duration> parse_slurm_duration(std::string_view text) {
  if (base::same_letters(text, "unlimited") || base::same_letters(text, "infinite"))
    return unlimited_time;
  const bool has_days = text.find('-') != std::string_view::npos;
  const auto days = has_days ? base::whole_number_in(base::take_until(text, '-')) : 0;
  const auto colons = std::count(text.begin(), text.end(), ':');
  if (!days || colons > 2) return std::nullopt;
  std::int64_t total = std::int64_t{*days} * 86'400;
  std::int64_t unit = has_days || colons == 2 ? 3600 : 60;
  for (std::ptrdiff_t i = 0; i <= colons; ++i, unit /= 60) {
    const std::string_view part = base::take_until(text, ':');
    const auto number = base::whole_number_in(unit == 1 ? part.substr(0, part.find('.')) : part);
    if (!number) return std::nullopt;
    total += *number * unit;
  }
  if (static_cast<double>(total) > LoggedJobs::most_seconds) return std::nullopt;
  return core::seconds(total);
}

std::optional<core::Time> parse_timestamp(std::string_view text) {
  constexpr std::size_t date_size = 10;
  if (text.size() < 16 || text[4] != '-') {
    const auto seconds = parse_seconds(text);
    return seconds ? std::optional(core::Time{*seconds}) : std::nullopt;
  }
  const bool has_seconds = text.size() >= 19 && text[16] == ':';
  std::array<unsigned, 6> parts{};
  for (std::size_t i = 0; i < (has_seconds ? 6U : 5U); ++i) {
    const auto number =
        base::whole_number_in(i == 0 ? text.substr(0, 4) : text.substr(2 + 3 * i, 2));
    if (!number) return std::nullopt;
    parts[i] = *number;
  }
  const std::chrono::year_month_day date{std::chrono::year{static_cast<int>(parts[0])},
                                         std::chrono::month{parts[1]}, std::chrono::day{parts[2]}};
  const bool is_separated = text[date_size] == 'T' || text[date_size] == ' ';
  text.remove_prefix(has_seconds ? 19 : 16);
  const std::string_view decimals =
      text.starts_with('.') ? text.substr(0, text.find_first_of("Z+- ")) : "";
  const auto fraction = decimals.empty() ? core::Duration{} : parse_seconds(decimals);
  const auto offset = zone_offset(base::without_blanks(text.substr(decimals.size())));
  if (!date.ok() || !is_separated || parts[3] > 24 || parts[4] > 59 || parts[5] > 60 || !fraction ||
      !offset) {
    return std::nullopt;
  }
  return core::Time{std::chrono::sys_days{date}.time_since_epoch()} + *fraction +
         core::seconds(parts[3] * 3600 + parts[4] * 60 + parts[5] - *offset);
}

std::optional<core::Time> parse_date_or_time(std::string_view text) {
  const bool is_date = text.size() == 10 && text[4] == '-';
  return parse_timestamp(std::string(text) + (is_date ? "T00:00" : ""));
}

std::string timestamp_text(core::Time time) {
  const auto day = std::chrono::floor<std::chrono::days>(time.time_since_epoch());
  const std::chrono::year_month_day date{std::chrono::sys_days{day}};
  const std::int64_t second = (time.time_since_epoch() - day) / core::seconds(1);
  return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                     second / 3600, second / 60 % 60, second % 60);
}

std::optional<std::map<std::string, std::uint32_t>> parse_licenses(std::string_view text) {
  std::map<std::string, std::uint32_t> licenses;
  while (!text.empty()) {
    const std::string_view item =
        base::take_until(text, text.find(';') < text.find(',') ? ';' : ',');
    const std::size_t mark = item.find_first_of(":*");
    const auto count = mark == item.npos ? 1 : parse_slurm_count(item.substr(mark + 1));
    if (!count) return std::nullopt;
    licenses[base::lower_case(item.substr(0, mark))] = *count;
  }
  return licenses;
}

std::optional<std::uint64_t> parse_slurm_memory_kib(std::string_view text) {
  if (text.size() > 2 && base::lower_case(text.back()) == 'b') text.remove_suffix(1);
  const auto kib = with_binary_suffix(text, "kmgtp", 1);
  if (!kib || *kib > static_cast<double>(LoggedJobs::most_memory_kib)) return std::nullopt;
  return static_cast<std::uint64_t>(std::llround(*kib));
}

std::optional<std::uint32_t> parse_slurm_count(std::string_view text) {
  const auto count = with_binary_suffix(text, "_km", 0);
  if (!count || *count > LoggedJobs::most_cpus) return std::nullopt;
  return static_cast<std::uint32_t>(std::llround(*count));
}

std::vector<GpuCount> gpus_in_gres(std::string_view gres) {
  std::vector<GpuCount> gpus;
  while (!gres.empty()) {
    std::string_view item = base::take_until(gres, ',');
    item = item.substr(0, item.find('('));
    if (item.starts_with("gres/") || item.starts_with("gres:")) item.remove_prefix(5);
    if (!base::same_letters(base::take_until(item, ':'), "gpu")) continue;
    GpuCount found{.type = {}, .count = 1};
    while (!item.empty()) {
      const std::string_view part = base::take_until(item, ':');
      const auto count = item.empty() ? base::whole_number_in(part) : std::nullopt;
      if (count) found.count = std::min(*count, LoggedJobs::most_cpus);
      if (!count && part != "no_consume") found.type = part;
    }
    if (found.count != 0) gpus.push_back(found);
  }
  return gpus;
}

std::string tier_by_gpus(const std::vector<GpuCount>& gpus) {
  if (gpus.empty()) return "cpu";
  tier::Gpu gpu;
  gpu.model = gpus.front().type;
  std::replace(gpu.model.begin(), gpu.model.end(), '_', ' ');
  gpu.vendor = gpu.model.starts_with("mi") ? "AMD Instinct" : "NVIDIA";
  const tier::GpuClass kind = gpu_class(tier::default_catalog().gpu_models, gpu);
  return kind == tier::GpuClass::datacenter ? "hpc" : "consumer_gpu";
}

std::optional<Tres> parse_tres(std::string_view text) {
  constexpr std::string_view typed_gpu = "gres/gpu:";
  Tres tres;
  while (!text.empty()) {
    std::string_view value = base::take_until(text, ',');
    if (value.find('=') == std::string_view::npos) return std::nullopt;
    const std::string_view name = base::take_until(value, '=');
    std::optional<std::uint32_t> count = 0;
    if (name == "cpu") {
      count = tres.cpus = parse_slurm_count(value);
    } else if (name == "node") {
      count = tres.nodes = parse_slurm_count(value);
    } else if (name == "gres/gpu") {
      count = tres.gpus = parse_slurm_count(value);
    } else if (name == "mem") {
      tres.memory_kib = parse_slurm_memory_kib(value);
      if (!tres.memory_kib) return std::nullopt;
    } else if (name.starts_with(typed_gpu)) {
      count = parse_slurm_count(value);
      tres.typed_gpus.push_back({std::string(name.substr(typed_gpu.size())), count.value_or(0)});
    } else if (name == "billing") {
      tres.has_billing = true;
    } else if (name != "energy") {
      tres.others.emplace_back(name);
      if (name.starts_with("license/"))
        tres.licenses += fmt::format("{}:{},", name.substr(name.find('/') + 1), value);
    }
    if (!count) return std::nullopt;
  }
  return tres;
}

bool meets_constraint(const std::vector<std::string>& features, std::string_view constraint) {
  if (constraint.empty() || constraint.find_first_of("[*") != std::string_view::npos) return true;
  return evaluate_constraint(features, constraint, 0);
}

}  // namespace nexa::formats
