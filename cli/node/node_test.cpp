#include "cli/node/node_test.hpp"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <set>

#include "base/crypto/secrets.hpp"
#include "base/os/memory_limits.hpp"
#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/common/table.hpp"
#include "formats/config/cluster_file.hpp"
#include "formats/config/site_tests.hpp"
#include "protocol/test_row.hpp"
#include "worker/cancellation.hpp"
#include "worker/screening/screening.hpp"

namespace nexa::cli {
namespace {

struct TestArguments {
  std::vector<std::string> tests;
  std::string time = "30s";
  std::string memory;
  std::string cluster;
  std::string name;
  std::string blas;
  std::optional<std::uint32_t> gpus;
  bool any_device = false;
  std::string inject;
};

bool is_builtin_test(const std::string& name) {
  return std::ranges::count(core::builtin_tests, name) != 0;
}

/// Keeps only the named tests. A shipped one needs no cluster file.
core::Result<void> choose_tests(const std::vector<std::string>& names,
                                formats::ScreeningSettings& settings) {
  if (names.empty()) return {};
  std::vector<std::string> known(core::builtin_tests.begin(), core::builtin_tests.end());
  settings.skip = known;
  std::vector<core::SiteTest> offered = std::exchange(settings.tests, {});
  offered.insert(offered.end(), formats::shipped_tests().begin(), formats::shipped_tests().end());
  for (const std::string& name : std::set(names.begin(), names.end())) {
    if (std::erase(settings.skip, name) != 0) continue;
    const auto test = std::ranges::find(offered, name, &core::SiteTest::name);
    if (test == offered.end()) {
      for (const core::SiteTest& one : offered) {
        if (std::ranges::count(known, one.name) == 0) known.push_back(one.name);
      }
      return core::make_error(core::ErrorCode::invalid_argument,
                              "unknown test '" + shown(name) + '\'',
                              "the tests are " + base::comma_separated(known));
    }
    // A test that is named runs here, whichever nodes it is meant for.
    core::SiteTest& chosen = settings.tests.emplace_back(*test);
    chosen.nodes.clear();
  }
  return {};
}

core::Result<core::InjectedFault> fault_in(const std::string& text) {
  const std::size_t colon = text.find(':');
  core::InjectedFault fault{.test = text.substr(0, colon), .most_flips = 1};
  const std::int64_t unit =
      colon == std::string::npos ? 0 : base::parse_integer(text.substr(colon + 1)).value_or(-1);
  if (!is_builtin_test(fault.test) || fault.test == "gpu-count" || unit < 0 || unit > UINT32_MAX) {
    return core::make_error(core::ErrorCode::invalid_argument,
                            "--inject: cannot read '" + shown(text) + '\'',
                            "name a built-in test, and a core or GPU, such as vector:1");
  }
  if (colon != std::string::npos) fault.unit = static_cast<std::uint32_t>(unit);
  return fault;
}

template <class Value>
core::Result<Value> of_option(const char* option, core::Result<Value> value) {
  if (value) return value;
  core::Error error = value.error();
  error.where.file = option;
  return error;
}

core::Result<core::TestPlan> plan_for(const TestArguments& given,
                                      formats::ScreeningSettings settings,
                                      formats::TestedNode node) {
  const auto time = of_option("--time", base::parse_duration(given.time));
  if (!time) return time.error();
  const auto memory =
      of_option("--memory", base::parse_memory_kib(given.memory.empty() ? "1M" : given.memory));
  if (!memory) return memory.error();
  if (auto chosen = choose_tests(given.tests, settings); !chosen) return chosen.error();
  if (!given.blas.empty()) settings.blas = given.blas;
  settings.any_opencl_device = settings.any_opencl_device || given.any_device;
  if (given.gpus) node.gpus = given.gpus;
  if (!node.gpus && std::ranges::count(given.tests, "gpu") != 0) node.gpus = 1;
  const bool has_builtin = given.tests.empty() || std::ranges::any_of(given.tests, is_builtin_test);
  // Without built-in tests, their part goes to the others.
  const auto parts = std::max<std::int64_t>(std::ssize(settings.tests), 1);
  core::TestPlan plan =
      formats::plan_tests(settings, node, has_builtin ? *time : *time / parts * (parts + 1), true);
  if (!given.memory.empty()) plan.memory_kib = *memory;
  const core::Digest seeds = base::random_digest();
  std::memcpy(&plan.seed, seeds.bytes.data(), sizeof plan.seed);
  plan.shared_seed = ~plan.seed;
  if (given.inject.empty()) return plan;
  const auto fault = fault_in(given.inject);
  if (!fault) return fault.error();
  plan.fault = *fault;
  return plan;
}

/// Prints the errors of the cluster file itself.
std::optional<core::Result<core::TestPlan>> read_plan(const TestArguments& given,
                                                      const GlobalOptions& options) {
  std::array<char, 256> host{};
  ::gethostname(host.data(), host.size() - 1);
  const std::string_view own(host.data());
  formats::TestedNode node{
      given.name.empty() ? std::string(own.substr(0, own.find('.'))) : given.name,
      std::min(base::machine_memory().total_kib, base::cgroup_memory_kib())};
  if (given.cluster.empty()) return plan_for(given, {}, node);
  base::Diagnostics diagnostics;
  const auto cluster = formats::load_cluster(given.cluster, tier::default_catalog(), diagnostics);
  if (!cluster) {
    report_errors(diagnostics, options);
    return std::nullopt;
  }
  const auto known = std::ranges::find(cluster->nodes, node.name, &core::VirtualNode::name);
  if (known != cluster->nodes.end()) node.gpus = known->capacity.gpus;
  return plan_for(given, cluster->screening.value_or(formats::ScreeningSettings{}), node);
}

int test_this_machine(const TestArguments& given, const GlobalOptions& options) {
  auto read = read_plan(given, options);
  if (!read) return exit_usage;
  if (!*read) return report_error(read->error(), options);
  const core::TestPlan& plan = **read;
  for (const std::string& variable : plan.environment) {
    const std::size_t equals = variable.find('=');
    // NOLINTNEXTLINE(concurrency-mt-unsafe): there is one thread
    ::setenv(variable.substr(0, equals).c_str(), variable.substr(equals + 1).c_str(), 1);
  }
  const worker::Cancellation cancellation;
  const auto results = worker::screening::run_screening(plan, cancellation.descriptor());
  if (!results) return exit_interrupted;
  Answered rows = Answered::array();
  int code = results->empty() ? exit_impossible : exit_done;
  for (const core::TestResult& result : *results) {
    rows.push_back(protocol::test_row(result));
    const bool is_required = !given.tests.empty() || !is_builtin_test(result.name) ||
                             (result.name == "blas" && !plan.blas.empty());
    if (result.outcome == core::TestOutcome::not_run && is_required && code == exit_done)
      code = exit_impossible;
    if (result.outcome == core::TestOutcome::failed) code = exit_failed;
  }
  if (options.json) base::print(document_text(document_of("nexa.node_test/1", {{"tests", rows}})));
  if (!options.json && !options.quiet) base::print(tests_text(rows, options));
  if (!plan.fault || code == exit_failed) return code;
  return report_error(
      core::make_error(core::ErrorCode::invalid_argument, "--inject: no test has failed",
                       "name a test that runs, and a core or GPU on which it runs"),
      options);
}

}  // namespace

std::string tests_text(const Answered& tests, const GlobalOptions& options) {
  Table table({"TEST", "RESULT", "ROUNDS", "MS", "DETAIL"});
  for (const Answered& test : tests) {
    const std::string result = text_in(test, "result");
    std::string detail = text_in(test, "place");
    detail += (detail.empty() ? "" : ": ") + text_in(test, "detail");
    if (result != "failed" && test.contains("accusation"))
      detail += (detail.empty() ? "but " : "; but ") + text_in(test, "accusation");
    table.add({cell(test, "name"),
               result == "not_run" && !options.parsable ? "could not run" : shown(result),
               cell(test, "rounds"), result == "passed" ? cell(test, "round_ms") : "-",
               detail.empty() ? "-" : shown(detail)});
  }
  return table.text(options, 0);
}

void add_node_test_command(CLI::App& node, CommandContext& context) {
  CLI::App* const command = add_command(
      node, "test", "Test the hardware of this machine",
      "Runs a screening here, on all cores and GPUs at once. It needs no nexad, and reports to\n"
      "none. The exit code is 1 if a test fails, and 3 if a named test or one of the site could\n"
      "not run. The GPU test has been tried only on PoCL, with injected faults.\n\n"
      "Examples:\n"
      "  nexa node test --time 10m\n"
      "  nexa node test memory stressapptest");
  const auto given = std::make_shared<TestArguments>();
  command
      ->add_option("test", given->tests, "Tests to run (default: built-in, and those of --cluster)")
      ->type_name("TEST");
  command->add_option("--time", given->time, "How long to test (default: 30s)")
      ->type_name("DURATION");
  command->add_option("--memory", given->memory, "Memory to test (default: half)")
      ->type_name("SIZE");
  command
      ->add_option("--cluster", given->cluster, "Use the section 'screening' of this cluster file")
      ->type_name("FILE");
  command
      ->add_option("--name", given->name, "Name of this node in that file (default: its host name)")
      ->type_name("NAME");
  command->add_option("--blas", given->blas, "Library for the test 'blas'")->type_name("FILE");
  command->add_option("--gpus", given->gpus, "Number of GPUs that the machine should have")
      ->type_name("N");
  command->add_flag("--any-opencl-device", given->any_device, "Take every OpenCL device for a GPU");
  command->add_option("--inject", given->inject, "Flip one bit in a test, on a core or GPU")
      ->type_name("TEST[:N]");
  command->callback(
      [given, &context] { context.exit_code = test_this_machine(*given, context.options); });
}

}  // namespace nexa::cli
