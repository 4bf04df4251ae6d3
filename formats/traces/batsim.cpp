#include "formats/traces/batsim.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>

#include "base/text/loose_text.hpp"
#include "base/text/source.hpp"

namespace nexa::formats {
namespace {

using core::Result;
using BatsimJson = nlohmann::json;

/// Thrown and caught within this file.
struct BadBatsimValue {
  std::string message;
  core::ErrorCode code = core::ErrorCode::corrupt;
};

const BatsimJson& batsim_member(const BatsimJson& object, const char* name) {
  if (!object.is_object() || !object.contains(name))
    throw BadBatsimValue{fmt::format("'{}' is missing", name)};
  return object[name];
}

double batsim_number(const BatsimJson& object, const char* name, double least, double most) {
  const BatsimJson& value = batsim_member(object, name);
  if (value.is_number() && value >= least && value <= most) return value.get<double>();
  throw BadBatsimValue{fmt::format("'{}' is not a number from {} to {}", name, least, most)};
}

std::string batsim_name(const BatsimJson& value) {
  if (value.is_string()) return value.get<std::string>();
  if (value.is_number()) return value.dump();
  throw BadBatsimValue{"an ID or a profile name is neither text nor a number"};
}

core::Duration batsim_duration(double seconds) {
  return core::Duration{std::llround(seconds * 1e6)};
}

class BatsimProfiles {
 public:
  explicit BatsimProfiles(const BatsimJson& profiles) : profiles_(profiles) {}

  // NOLINTNEXTLINE(misc-no-recursion): the depth is bounded.
  double seconds_of(const std::string& name, int depth = 0) {
    if (const auto known = seconds_.find(name); known != seconds_.end()) return known->second;
    if (depth > 32)
      throw BadBatsimValue{fmt::format("profile {} contains itself", base::in_quotes(name))};
    const BatsimJson& profile = batsim_member(profiles_, name.c_str());
    const std::string type = batsim_name(batsim_member(profile, "type"));
    double seconds = 0;
    if (type == "delay" || type == "DelayProfile") {
      seconds = batsim_number(profile, "delay", 0, LoggedJobs::most_seconds);
    } else if (type == "composed" || type == "sequence" || type == "sequential_composition" ||
               type == "SequentialCompositionProfile") {
      for (const BatsimJson& part : batsim_member(profile, "seq"))
        seconds += seconds_of(batsim_name(part), depth + 1);
      if (profile.contains("repeat")) seconds *= batsim_number(profile, "repeat", 0, 1e9);
    } else {
      throw BadBatsimValue{fmt::format("profile {} is of the type {}, which has no fixed run time; "
                                       "only 'delay' is supported",
                                       base::in_quotes(name), base::in_quotes(type)),
                           core::ErrorCode::unsupported};
    }
    return seconds_[name] = std::min(seconds, LoggedJobs::most_seconds);
  }

 private:
  const BatsimJson& profiles_;
  std::map<std::string, double> seconds_;
};

void add_batsim_job(const BatsimJson& job, std::uint32_t position, BatsimProfiles& profiles,
                    LoggedJobs& log) {
  LoggedRequest request;
  request.cpus = static_cast<std::uint32_t>(batsim_number(job, "res", 1, LoggedJobs::most_cpus));
  request.layout = TaskLayout::free;
  const std::string id = batsim_name(batsim_member(job, "id"));
  const double limit =
      job.contains("walltime") ? batsim_number(job, "walltime", -1, LoggedJobs::most_seconds) : 0;
  const double run = profiles.seconds_of(batsim_name(batsim_member(job, "profile")));
  log.add(
      {.id = id,
       .submit =
           core::Time{batsim_duration(batsim_number(job, "subtime", 0, LoggedJobs::most_seconds))},
       .run_time = std::max(batsim_duration(run), core::Duration{1}),
       .time_limit = batsim_duration(std::max(limit, 0.0)),
       .number = base::whole_number_in(id).value_or(position)},
      request, "");
}

}  // namespace

Result<LoggedJobs> read_batsim(base::ByteSource& source) {
  constexpr std::size_t chunk = std::size_t{1} << 20;
  std::string text;
  for (std::size_t size = 0; text.empty() || text.size() != size;) {
    size = text.size();
    text.resize(size + chunk);
    const auto count = source.read(std::span(text).subspan(size));
    if (!count) return count.error();
    text.resize(size + *count);
    if (*count == 0) break;
  }
  LoggedJobs log;
  log.enforces_limits = true;
  std::uint32_t position = 0;
  try {
    const BatsimJson document = BatsimJson::parse(text);
    const BatsimJson& jobs = batsim_member(document, "jobs");
    BatsimProfiles profiles(batsim_member(document, "profiles"));
    if (document.contains("nb_res")) {
      log.processors =
          static_cast<std::uint32_t>(batsim_number(document, "nb_res", 1, LoggedJobs::most_cpus));
    }
    for (const BatsimJson& job : jobs) add_batsim_job(job, ++position, profiles, log);
    return log;
  } catch (const BatsimJson::parse_error& error) {
    const auto end = text.begin() + static_cast<std::ptrdiff_t>(std::min(error.byte, text.size()));
    return core::make_error(
        core::ErrorCode::corrupt, "the Batsim workload is not valid JSON", {},
        {source.name(), static_cast<int>(std::count(text.begin(), end, '\n')) + 1, 0});
  } catch (const BatsimJson::out_of_range&) {
    return core::make_error(core::ErrorCode::corrupt,
                            "a number of the Batsim workload is too large", {},
                            {source.name(), 0, 0});
  } catch (const BadBatsimValue& bad) {
    const std::string place = position == 0
                                  ? "this JSON is not a Batsim workload"
                                  : fmt::format("job {} of the Batsim workload", position);
    return core::make_error(
        bad.code, place + ": " + bad.message,
        position == 0 ? "for the jobs of Slurm, use 'sacct --parsable2' instead of --json" : "",
        {source.name(), 0, 0});
  }
}

}  // namespace nexa::formats
