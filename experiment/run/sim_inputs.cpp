#include "experiment/run/sim_inputs.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <charconv>
#include <memory>
#include <string_view>
#include <utility>

#include "base/text/words.hpp"
#include "experiment/record/apply_inferred.hpp"
#include "experiment/run/sim_fit.hpp"
#include "experiment/run/sim_overrides.hpp"
#include "experiment/run/sim_validation.hpp"
#include "experiment/site/bind_workload.hpp"
#include "formats/config/platform_file.hpp"
#include "formats/config/policy_check.hpp"
#include "formats/config/policy_sections.hpp"
#include "formats/config/tier_file.hpp"
#include "formats/config/unused_settings.hpp"
#include "formats/slurm/sacct.hpp"
#include "formats/traces/failure_trace.hpp"
#include "formats/traces/logged_swf.hpp"
#include "simulator/model/requesters.hpp"
#include "simulator/workloads/synthetic_workload.hpp"

namespace nexa::experiment {

namespace {

core::Error missing(std::string message, std::string hint) {
  return {.code = core::ErrorCode::invalid_argument,
          .message = std::move(message),
          .hint = std::move(hint),
          .where = {}};
}

/// The place of a value on the command line, so that errors underline the part that is wrong.
base::Place place_of_option(const std::string& option, const std::string& text) {
  base::Place place;
  place.source = std::make_shared<base::Source>(option, text);
  place.line = 1;
  place.column = 1;
  place.width = static_cast<int>(base::character_count(text));
  return place;
}

std::uint64_t bytes_of(const std::string& path) {
  struct stat status {};
  return ::stat(path.c_str(), &status) == 0 ? static_cast<std::uint64_t>(status.st_size) : 0;
}

/// Reads the inputs one after another; each step needs those before it.
class Loader {
 public:
  Loader(const SimFlags& flags, const WorkloadReader& read_workload, base::Diagnostics& diagnostics)
      : flags_(flags), diagnostics_(diagnostics), read_file_(read_workload) {}

  /// For a scenario that was read before.
  Loader(formats::ScenarioSpec spec, const SimFlags& flags, const WorkloadReader& read_workload,
         base::Diagnostics& diagnostics)
      : flags_(flags), diagnostics_(diagnostics), read_file_(read_workload), is_read_(true) {
    inputs_.spec = std::move(spec);
  }

  std::optional<SimInputs> load() {
    if (!read_catalog() || !read_spec()) return std::nullopt;
    const std::string& platform = inputs_.spec.platform.value;
    is_site_ = !formats::is_short_platform(platform) && is_site_file(platform);
    // What is wrong with the policy and the platform is said in one go.
    const bool has_platform = !platform.empty();
    if (is_site_) read_site();
    read_policy();
    const auto files_before_workload = std::ssize(inputs_.files);
    if (has_platform && !is_site_) read_platform();
    if (!diagnostics_.ok() || (!has_platform && !derive_platform())) return std::nullopt;
    if (!check_tiers()) return std::nullopt;
    formats::check_rules(inputs_.spec, inputs_.platform, diagnostics_);
    formats::check_names(inputs_.spec, inputs_.platform, diagnostics_);
    formats::check_domains(inputs_.spec, inputs_.platform, diagnostics_);
    check_sections(inputs_.spec, flags_, diagnostics_);
    if (!diagnostics_.ok() || !read_workload() || !read_failures() || !finish_workload())
      return std::nullopt;
    // Only now, because reading a trace uses the second core.
    if (!is_read_ && !inputs_.spec.workload.synthetic) {
      inputs_.files.emplace(std::next(inputs_.files.begin(), files_before_workload),
                            inputs_.spec.workload.file.value);
    }
    for (const formats::UnusedSetting& setting :
         formats::unused_settings(inputs_.spec, inputs_.platform)) {
      inputs_.notes.push_back(formats::warning_line(setting));
    }
    std::ranges::move(credit_warnings(inputs_.spec, inputs_.platform),
                      std::back_inserter(inputs_.notes));
    apply_requesters();
    enlist_attacker(inputs_.spec, inputs_.platform, diagnostics_);
    choose_placement();
    const std::vector<core::Request>& requests = inputs_.workload.request_classes;
    inputs_.policies.plans_by_count =
        !inputs_.spec.validation && inputs_.policies.backfill->plans_reservations() &&
        std::all_of(requests.begin(), requests.end(), [&](const core::Request& request) {
          return scheduler::have_equal_slots(request, requests.front());
        });
    judge_misfits();
    if (!diagnostics_.ok()) return std::nullopt;
    return std::move(inputs_);
  }

 private:
  /// Plain runs pack, as other simulators do, and so does nexad under the rule sets before
  /// `lottery`. Packing needs a node class for each owner, which is too slow for many owners.
  void choose_placement() {
    constexpr std::size_t most_packed_owners = 10'000;
    constexpr std::size_t most_validated_packed_owners = 1'000;
    if (!inputs_.spec.validation) {
      inputs_.policies.draws_nodes = std::ranges::any_of(
          inputs_.platform.groups,
          [](const core::NodeGroup& group) { return group.owners > most_packed_owners; });
    } else if (inputs_.spec.validation->features().draws_nodes()) {
      inputs_.policies.draws_nodes = true;
      inputs_.policies.draws_least_busy = inputs_.spec.validation->features().draws_least_busy();
    } else if (inputs_.platform.owners.size() > most_validated_packed_owners &&
               !inputs_.policies.backfill->plans_reservations() &&
               !inputs_.policies.backfill->slurm_settings()) {
      inputs_.policies.spreads_work = true;
      inputs_.notes.push_back(fmt::format(
          "with more than {} owners, equal nodes get work in turn, unlike in nexad under this rule "
          "set; use 'rules: measured' for results that predict nexad's",
          most_validated_packed_owners));
    }
  }

  bool read_catalog() {
    if (flags_.catalog.empty()) {
      tiers_ = formats::tier_names(tier::default_catalog());
      return true;
    }
    const auto catalog = formats::load_tiers(flags_.catalog, diagnostics_);
    if (!catalog) return false;
    start_digest(flags_.catalog);
    tiers_ = formats::tier_names(*catalog);
    return true;
  }

  bool check_tiers() {
    formats::ScenarioSpec& spec = inputs_.spec;
    if (!spec.tiers.empty() && spec.tiers != inputs_.platform.tiers) {
      diagnostics_.add(missing("the platform has other tiers than the scenario's own",
                               "name it under 'platform' in the scenario"));
    }
    if (spec.credits) formats::apply_rates(*spec.credits, inputs_.platform.tiers, diagnostics_);
    return diagnostics_.ok();
  }

  bool read_spec() {
    if (is_read_) {
      // The flags say nothing.
    } else if (flags_.scenario.empty()) {
      if (flags_.workload.empty()) {
        diagnostics_.add(missing("nothing to simulate: no scenario or workload specified",
                                 "specify a scenario file, or use --workload and --platform"));
        return false;
      }
      inputs_.spec.name = "run";
      inputs_.spec.policy = formats::split_policy("easy", {});
    } else {
      auto spec = formats::load_scenario(flags_.scenario, tiers_, diagnostics_);
      if (!spec) return false;
      inputs_.spec = std::move(*spec);
      start_digest(flags_.scenario);
    }
    formats::ScenarioSpec& spec = inputs_.spec;
    if (!spec.tiers.empty()) tiers_ = spec.tiers;
    override_by_flags(flags_, spec, diagnostics_);
    // Inferred capacity and limits need it.
    if ((spec.site.infers || !spec.site.inferred.value.empty()) && !spec.keys.contains("policy"))
      spec.policy = formats::split_policy("slurm", {});
    inputs_.workload_name =
        spec.workload.synthetic ? "synthetic" : workload_name_of(spec.workload.file.value);
    return diagnostics_.ok();
  }

  void read_site() {
    formats::ScenarioSpec& spec = inputs_.spec;
    auto layout =
        load_site_layout(spec.platform.value, spec.site.settings, tiers_, inputs_.platform);
    if (!layout) return diagnostics_.add(layout.error());
    inputs_.layout = std::move(*layout);
    const std::string& recorded =
        flags_.recorded_platform.empty() ? spec.platform.value : flags_.recorded_platform;
    if (!spec.site.settings.empty() || recorded != spec.platform.value)
      inputs_.layout->recorded = load_recorded_conf(recorded);
    start_digest(spec.platform.value);
    for (const std::string& file : inputs_.layout->conf.files) start_digest(file);
    if (!spec.keys.contains("policy") && !inputs_.layout->conf.is_node_table) {
      spec.policy = formats::split_policy("slurm", {});
    }
    // As on a real cluster of one owner.
    if (spec.validation && !spec.validation->names_distinct &&
        inputs_.platform.owners.size() == 1) {
      spec.validation->distinct = validator::distinct_machine;
    }
  }

  void read_policy() {
    formats::PolicyText& policy = inputs_.spec.policy;
    if (!flags_.policy.empty()) {
      auto loaded = load_policy_option("--policy", flags_.policy, diagnostics_);
      if (!loaded) return;
      if (loaded->has_only_sections) {
        formats::apply_sections(policy, inputs_.spec.validation, inputs_.spec.credits,
                                diagnostics_);
        loaded->text = policy.text;
        loaded->components = policy.components;
      }
      policy = std::move(*loaded);
      if (formats::is_policy_file(flags_.policy)) start_digest(flags_.policy);
    } else if (policy.place.source && policy.place.source->file() != flags_.scenario) {
      start_digest(policy.place.source->file());
    }
    const std::size_t errors_before = diagnostics_.count();
    formats::apply_sections(policy, inputs_.spec.validation, inputs_.spec.credits, diagnostics_);
    formats::check_policy(policy, formats::check_policy_component, diagnostics_);
    if (diagnostics_.count() != errors_before) return;
    auto policies = scheduler::parse_policy_set(policy.text);
    if (!policies) {
      diagnostics_.add(policy.place, policies.error());
      return;
    }
    inputs_.policies = std::move(*policies);
  }

  void read_platform() {
    const std::string& name = inputs_.spec.platform.value;
    const bool is_short = formats::is_short_platform(name);
    auto platform = is_short ? formats::parse_short_platform(name, tiers_)
                             : formats::load_platform(name, tiers_, diagnostics_);
    if (platform) {
      if (!is_short) start_digest(name);
      inputs_.platform = std::move(*platform);
    } else if (is_short) {
      diagnostics_.add(place_of_option("--platform", name), platform.error());
    }
  }

  /// The header of a trace may say how large its machine was.
  bool derive_platform() {
    auto file = read_file_(inputs_.spec.workload.file.value, workload_options());
    if (!file) {
      diagnostics_.add(file.error());
      return false;
    }
    std::uint32_t processors = file->log ? file->log->processors : 0;
    std::string_view source = "the workload";
    for (const char* const wanted : {"MaxProcs", "MaxNodes"}) {
      for (const auto& [key, value] : file->swf.header) {
        if (key != wanted || processors != 0) continue;
        std::from_chars(value.data(), value.data() + value.size(), processors);
        source = key == "MaxProcs" ? "the trace header" : "MaxNodes in the trace header";
      }
    }
    if (processors == 0) {
      diagnostics_.add(missing(file->log
                                   ? "no platform specified"
                                   : "no platform specified, and the trace header has no MaxProcs",
                               "use --platform with a slurm.conf, a platform file or cores:N"));
      return false;
    }
    inputs_.spec.platform = {"cores:" + std::to_string(processors), {}};
    inputs_.notes.push_back(fmt::format("no platform specified: using {} from {}",
                                        inputs_.spec.platform.value, source));
    read_platform();
    return diagnostics_.ok();
  }

  /// Whether SWF takes the path of the other formats. Without names or dates to relate it to, it is
  /// simulated as it was read, which is faster.
  [[nodiscard]] bool wants_log() const {
    const formats::ScenarioSpec& spec = inputs_.spec;
    return is_site_ || spec.site.needs_log() ||
           !(spec.workload.since + spec.workload.until).empty();
  }

  [[nodiscard]] formats::WorkloadOptions workload_options() const {
    const formats::WorkloadSource& source = inputs_.spec.workload;
    formats::SwfOptions options;
    options.strict = source.strict;
    options.use_memory = source.use_memory.value_or(false);
    if (!wants_log()) {
      options.skip = source.skip;
      options.first = source.first.value_or(0);
    }
    options.sharing = source.sharing;
    options.follow_preceding = source.follows_preceding;
    options.keep_labels = wants_log() || std::any_of(source.tiers.begin(), source.tiers.end(),
                                                     [](const formats::TierRule& rule) {
                                                       return rule.partition || rule.queue;
                                                     });
    // The canonical form of a trace leaves out what its machine could not run. On a described
    // platform such jobs are rejected by the engine, and in strict mode they are errors.
    if (formats::is_short_platform(inputs_.spec.platform.value) && !options.strict) {
      options.max_processors = static_cast<std::uint32_t>(inputs_.platform.core_count());
    }
    return {options, source.columns};
  }

  bool read_failures() {
    if (inputs_.spec.availability.empty()) return true;
    formats::OutageContext context{{}, inputs_.workload.origin_s};
    if (inputs_.layout) context.nodes = inputs_.layout->node_ids;
    for (const formats::AvailabilitySource& source : inputs_.spec.availability) {
      core::FailureTrace& trace = inputs_.failures.emplace_back();
      if (source.trace.value.empty()) continue;
      auto read = formats::read_failures(source.trace.value, source.system, context);
      if (!read) {
        diagnostics_.add(read.error());
        return false;
      }
      trace = std::move(*read);
      start_digest(source.trace.value);
      if (!trace.unknown_nodes.empty()) {
        inputs_.notes.push_back(
            fmt::format("left out {} of nodes that are not in service in slurm.conf, such as {}",
                        base::counted(trace.unknown_nodes.size(), "outage"),
                        base::in_quotes(trace.unknown_nodes.front())));
      }
      const auto is_late = [&](const core::Outage& outage) {
        return outage.start > inputs_.workload.jobs.back().submit + core::seconds(86'400);
      };
      if (std::all_of(trace.outages.begin(), trace.outages.end(), is_late)) {
        inputs_.notes.push_back(fmt::format(
            "no outage in '{}' begins before the last submission; times count from the first one",
            source.trace.value));
      }
    }
    return true;
  }

  void draw_workload() {
    const formats::WorkloadSource& source = inputs_.spec.workload;
    core::WorkloadModel model = source.synthetic->model;
    if (source.first) {
      model.jobs = static_cast<std::uint32_t>(std::min<std::uint64_t>(model.jobs, *source.first));
    }
    inputs_.workload = simulator::draw_workload(model, inputs_.platform, inputs_.spec.seed);
    for (core::Request& request : inputs_.workload.request_classes) {
      request.sharing = source.sharing;
    }
  }

  bool read_workload() {
    formats::WorkloadSource& source = inputs_.spec.workload;
    if (source.synthetic) {
      draw_workload();
    } else if (auto file = read_file_(source.file.value, workload_options())) {
      inputs_.workload = std::move(file->swf);
      log_ = file->log;
    } else {
      diagnostics_.add(file.error());
      return false;
    }
    source.use_memory = source.use_memory.value_or(log_ != nullptr);
    if (!log_ && !source.synthetic && wants_log()) {
      const auto names = formats::swf_partition_names(inputs_.workload);
      for (formats::TierRule& rule : source.tiers) {
        if (rule.partition && names.contains(*rule.partition))
          rule.partition = names.at(*rule.partition);
      }
      log_ = std::make_shared<const formats::LoggedJobs>(formats::log_of_swf(
          inputs_.workload,
          source.sharing == core::Sharing::whole_nodes && !source.packs_whole_nodes));
    }
    const std::uint64_t ignored_dependencies = inputs_.workload.ignored_dependencies;
    if (auto bound = bind_workload(log_.get(), read_file_, inputs_); !bound) {
      diagnostics_.add(bound.error());
      return false;
    }
    inputs_.workload.ignored_dependencies = ignored_dependencies;
    for (const auto* file : inputs_.spec.site.files()) {
      if (!file->value.empty()) start_digest(file->value);
    }
    if (inputs_.workload.jobs.empty()) {
      diagnostics_.add(missing(fmt::format("'{}' has at most {} jobs, all of which are skipped",
                                           source.file.value, source.skip),
                               "skip fewer jobs"));
      return false;
    }
    return true;
  }

  /// After the outages, which the reading of the record needs.
  bool finish_workload() {
    inputs_.record = flags_.record;
    if (auto applied = log_ ? apply_record(*log_, !is_read_, inputs_) : core::Result<void>();
        !applied) {
      diagnostics_.add(applied.error());
      return false;
    }
    if (const std::int64_t load_ppm = inputs_.spec.workload.load_ppm; load_ppm != 1'000'000)
      inputs_.workload.scale_load(static_cast<double>(load_ppm) / 1e6);
    note_repairs();
    return true;
  }

  void note_repairs() {
    if (const std::uint64_t ignored = inputs_.workload.ignored_dependencies; ignored != 0) {
      inputs_.notes.push_back(
          fmt::format("the preceding job of {} is ignored{}", base::counted(ignored, "job"),
                      inputs_.spec.workload.follows_preceding
                          ? ": it is not earlier in the trace"
                          : "; 'workload.follow_preceding' makes them wait for it"));
    }
    std::uint64_t total = 0;
    for (const core::Repair& repair : inputs_.workload.repairs) {
      if (repair.what != formats::job_step_repair) total += repair.count;
    }
    if (total == 0) return;
    inputs_.notes.push_back("the trace needed " + base::counted(total, "repair") +
                            "; the summary of 'nexa sim run' lists them");
  }

  /// After the rules of tiers, which draw for some workloads by a job's position.
  void apply_requesters() {
    const formats::ScenarioSpec& spec = inputs_.spec;
    if (spec.requesters.empty()) return;
    const simulator::Requesters requesters(spec.requesters, inputs_.workload, spec.seed);
    note_empty_groups(requesters);
    requesters.bundle(inputs_.workload);
  }

  /// Shares are drawn user by user, so that a small one may be nobody's.
  void note_empty_groups(const simulator::Requesters& requesters) {
    std::vector<bool> has_users(inputs_.spec.requesters.size());
    for (const core::WorkloadJob& job : inputs_.workload.jobs) {
      if (const auto group = requesters.group_of(job.user)) has_users[*group] = true;
    }
    for (std::size_t group = 0; group < has_users.size(); ++group) {
      if (has_users[group]) continue;
      inputs_.notes.push_back(
          fmt::format("requester group '{}' is empty: no user was assigned to it from the "
                      "workload",
                      inputs_.spec.requesters[group].name));
    }
  }

  void judge_misfits() {
    const core::Workload& workload = inputs_.workload;
    const MisfitJobs misfits =
        find_misfits(workload, inputs_.platform, inputs_.policies.site.get());
    if (misfits.count == 0) return;
    if (inputs_.spec.workload.strict || misfits.count == workload.jobs.size()) {
      diagnostics_.add(
          misfit_error(misfits, workload, inputs_.platform, inputs_.spec.workload.file.value));
      return;
    }
    inputs_.notes.push_back(fmt::format(
        "{} can never run on this platform and will be rejected; the first: {}",
        base::counted(misfits.count, "job"), misfit_message(misfits, workload, inputs_.platform)));
  }

  void start_digest(const std::string& file) {
    if (!is_read_) inputs_.files.emplace_back(file);
  }

  const SimFlags& flags_;
  base::Diagnostics& diagnostics_;
  WorkloadReader read_file_;
  bool is_site_ = false;  ///< the platform is a slurm.conf
  bool is_read_ = false;  ///< the scenario, when this began
  std::vector<std::string> tiers_;
  std::shared_ptr<const formats::LoggedJobs> log_;
  SimInputs inputs_;
};

}  // namespace

std::vector<std::string> SimInputs::paths() const {
  std::vector<std::string> paths;
  for (const base::BackgroundDigest& file : files) paths.push_back(file.path());
  return paths;
}

std::vector<formats::InputFile> SimInputs::digests() {
  std::vector<formats::InputFile> inputs;
  for (base::BackgroundDigest& file : files) {
    const core::Result<core::Digest>& digest = file.value();
    inputs.push_back({.path = file.path(),
                      .sha256 = digest ? core::to_hex(*digest) : std::string(),
                      .bytes = bytes_of(file.path())});
  }
  return inputs;
}

std::optional<SimInputs> load_sim_inputs(const SimFlags& flags, base::Diagnostics& diagnostics) {
  const auto read = [](const std::string& file, const formats::WorkloadOptions& options) {
    return formats::read_workload(file, options);
  };
  return load_sim_inputs(flags, read, diagnostics);
}

std::optional<SimInputs> load_sim_inputs(const SimFlags& flags, const WorkloadReader& read_workload,
                                         base::Diagnostics& diagnostics) {
  return Loader(flags, read_workload, diagnostics).load();
}

std::optional<SimInputs> load_sim_inputs(formats::ScenarioSpec spec,
                                         const WorkloadReader& read_workload,
                                         base::Diagnostics& diagnostics) {
  const SimFlags flags;
  return Loader(std::move(spec), flags, read_workload, diagnostics).load();
}

std::string workload_name_of(const std::string& file) {
  std::string name = file.substr(file.find_last_of('/') + 1);
  for (const std::string_view ending : {".gz", ".xz", ".zst", ".swf"}) {
    if (name.size() > ending.size() && name.ends_with(ending)) {
      name.resize(name.size() - ending.size());
    }
  }
  return name;
}

core::Result<formats::PolicyText> load_policy_option(const std::string& option,
                                                     const std::string& text_or_file,
                                                     base::Diagnostics& diagnostics) {
  if (formats::is_policy_file(text_or_file)) return formats::load_policy(text_or_file, diagnostics);
  return formats::split_policy(text_or_file, place_of_option(option, text_or_file));
}

}  // namespace nexa::experiment
