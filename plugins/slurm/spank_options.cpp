// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/spank_options.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <string>

#include <cstdlib>
#include "validator/compare/comparator.hpp"
#include "validator/redundancy.hpp"

namespace nexa::slurm {
namespace {

using core::Result;

core::Error bad_value(std::string message, std::string hint) {
  return core::make_error(core::ErrorCode::invalid_argument, std::move(message), std::move(hint));
}

std::string quoted(std::string_view text) {
  return "'" + std::string(text) + "'";
}

bool has_only_digits(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c >= '0' && c <= '9'; });
}

Result<void> check_replicas(std::string_view value) {
  constexpr std::uint32_t most = validator::most_replicas_compared;
  std::uint32_t count = 0;
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), count);
  const bool is_whole = error == std::errc{} && end == value.data() + value.size();
  if (is_whole && count >= 1 && count <= most) return {};
  return bad_value(quoted(value) + " is not a valid number of replicas",
                   "specify an integer from 1 to " + std::to_string(most));
}

Result<void> check_tier(std::string_view value) {
  constexpr std::size_t longest = 64;
  const bool is_name = !value.empty() && value.size() <= longest &&
                       std::all_of(value.begin(), value.end(), [](char c) {
                         return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                                (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-';
                       });
  if (is_name) return {};
  return bad_value(quoted(value) + " is not a valid tier name", "'nexa node list' shows the tiers");
}

/// Calls `check` for each part of a list until one is wrong.
template <class Check>
Result<void> check_list(std::string_view list, const Check& check) {
  while (true) {
    const std::size_t comma = list.find(',');
    if (const Result<void> done = check(list.substr(0, comma)); !done) return done;
    if (comma == std::string_view::npos) return {};
    list.remove_prefix(comma + 1);
  }
}

Result<void> check_output(std::string_view path) {
  const std::string hint = "specify a path in the working directory, such as results/sum.txt";
  if (path.starts_with('/')) return bad_value("the output " + quoted(path) + " is absolute", hint);
  for (std::string_view rest = path;;) {
    const std::size_t slash = rest.find('/');
    const std::string_view part = rest.substr(0, slash);
    if (part.empty() || part == "." || part == "..") {
      return bad_value("the output " + quoted(path) + " has the path component " + quoted(part),
                       hint);
    }
    if (slash == std::string_view::npos) return {};
    rest.remove_prefix(slash + 1);
  }
}

Result<void> check_input(std::string_view path) {
  if (path.empty()) return bad_value("an input is empty", "specify PATH or PATH,PATH");
  if (path.find("://") == std::string_view::npos) return {};
  return bad_value("the input " + quoted(path) + " is a URL",
                   "a URL needs a sha256, which only a job file can specify: see `nexa submit`");
}

Result<void> check_outputs(std::string_view value) {
  return check_list(value, check_output);
}

Result<void> check_inputs(std::string_view value) {
  return check_list(value, check_input);
}

Result<void> check_writable(std::string_view value) {
  return check_list(value, [](std::string_view path) -> Result<void> {
    if (path.empty()) return bad_value("a path is empty", "specify PATH or PATH,PATH");
    return {};
  });
}

Result<void> check_isolation(std::string_view value) {
  if (value == "native" || value == "sandbox") return {};
  return bad_value(quoted(value) + " is not a kind of replica", "specify native or sandbox");
}

Result<void> check_comparator(std::string_view value) {
  const auto comparator = validator::compare::parse_comparator(value);
  if (comparator) return {};
  return comparator.error();
}

/// Its syntax is checked by `nexa slurm-check`, before the job is submitted.
Result<void> check_pattern(std::string_view value) {
  if (!value.empty()) return {};
  return bad_value("the pattern is empty", "specify a regular expression such as '^Elapsed|^Date'");
}

Result<void> check_print(std::string_view value) {
  const std::string_view entry = value.substr(0, value.find(";;"));
  const std::size_t equals = entry.find('=');
  if (equals == std::string_view::npos || equals + 1 == entry.size()) {
    return bad_value(quoted(entry) + " is not a path and a command",
                     "specify one such as 'reads.bam=samtools view'");
  }
  const Result<void> path = check_outputs(entry.substr(0, equals));
  return !path || entry.size() == value.size() ? path : check_print(value.substr(entry.size() + 2));
}

Result<void> check_price(std::string_view value) {
  const std::size_t point = value.find('.');
  const std::string_view whole = value.substr(0, point);
  const std::string_view decimals = point == std::string_view::npos ? "0" : value.substr(point + 1);
  // More than 12 digits are more than there is money.
  const bool is_amount = !whole.empty() && whole.size() <= 12 && has_only_digits(whole) &&
                         !decimals.empty() && decimals.size() <= 6 && has_only_digits(decimals);
  if (is_amount) return {};
  return bad_value(quoted(value) + " is not a valid amount of credits",
                   "specify a number with at most 6 decimals, such as 2.5");
}

Result<void> check_share(std::string_view value) {
  const std::string_view number = value.substr(0, value.size() - (value.ends_with('%') ? 1 : 0));
  const double percent =
      check_price(number) ? std::strtod(std::string(number).c_str(), nullptr) : 0;
  if (value == "yes" || value == "no" || value == "replay" ||
      (value.ends_with('%') && percent > 0 && percent <= 100))
    return {};
  return bad_value(quoted(value) + " is not a share of an array's tasks",
                   "specify one such as 5%, or replay, or no, or no value");
}

Result<void> check_hosts(std::string_view value) {
  return check_list(value, [](std::string_view host) -> Result<void> {
    if (!host.empty() && host.find_first_of("/@ *") == std::string_view::npos) return {};
    return bad_value(quoted(host) + " is not a host", "specify HOST, HOST:PORT or all");
  });
}

constexpr std::array<SubmitOption, 17> option_table{{
    {"nexa-check", "SHARE",
     "run the job as usual, then repeat it on other nodes and compare; 5% samples an array, "
     "and replay also repeats its clocks and random bytes",
     check_share, "yes"},
    {"nexa-allow-network", "HOST[:PORT]", "addresses that the replica of a check may reach, or all",
     check_hosts},
    {"nexa-redundancy", "N", "run N replicas of the job on different machines", check_replicas},
    {"nexa-quorum", "M", "accept the result that M replicas agree on", check_replicas},
    {"nexa-tier", "NAME", "lowest acceptable node tier", check_tier},
    {"nexa-output", "PATH[,PATH]", "outputs to compare, relative to the job's working directory",
     check_outputs},
    {"nexa-input", "PATH[,PATH]", "files and directories that the job reads", check_inputs},
    {"nexa-comparator", "TEXT", "how two outputs are compared, such as absrel:rtol=1e-6",
     check_comparator},
    {"nexa-price-cap", "CREDITS", "refuse the job if it may cost more", check_price},
    {"nexa-ignore-lines", "REGEX", "ignore matching lines when comparing outputs", check_pattern},
    {"nexa-ignore-lines-in", "PATH[,PATH]", "apply --nexa-ignore-lines to these outputs only",
     check_outputs},
    {"nexa-unpack", "PATH[,PATH]", "archives that are compared by their content", check_outputs},
    {"nexa-print", "PATH=COMMAND",
     "compare what the command prints of this output; separate several by ;;", check_print},
    {"nexa-no-compare", "PATH[,PATH]", "outputs that are delivered but not compared",
     check_outputs},
    {"nexa-ignore", "GLOB[,GLOB]", "files that may differ or be absent; they are still delivered",
     check_outputs},
    {"nexa-writable", "PATH[,PATH]", "further directories or large files that the job changes",
     check_writable},
    {"nexa-isolation", "KIND", "native: as you, on the cluster's file systems; or sandbox",
     check_isolation},
}};

}  // namespace

std::span<const SubmitOption> submit_options() {
  return option_table;
}

std::string variable_of(const SubmitOption& option) {
  std::string variable(option.name);
  for (char& c : variable) c = c == '-' ? '_' : static_cast<char>(c - 'a' + 'A');
  return variable;
}

}  // namespace nexa::slurm
