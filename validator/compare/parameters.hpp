#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "core/policy_fields.hpp"
#include "validator/compare/numbers.hpp"
#include "validator/compare/tolerance.hpp"

/// The parameters of each comparator, with their one table.
namespace nexa::validator::compare {

using core::field;

/// What a comparator cannot be, or cannot be given.
inline core::Error invalid(std::string message, std::string hint) {
  return core::make_error(core::ErrorCode::invalid_argument, std::move(message), std::move(hint));
}

/// What the bytes of a file are. `text_comma` is text whose numbers have a decimal comma.
enum class FileFormat : std::uint8_t {
  text,
  f32,
  f64,
  i8,
  i16,
  i32,
  i64,
  u8,
  u16,
  u32,
  u64,
  text_comma
};
/// What is compared of a dataset of HDF5. Where it is there and what type it has always is.
enum class DatasetCheck : std::uint8_t { values, shape, presence };
/// How attributes of HDF5 are compared: as they are, within the tolerance of what they are at, or
/// not at all.
enum class AttributeCheck : std::uint8_t { exact, close, ignore };

enum class ContentCheck : std::uint8_t { values, ignore };

inline constexpr std::array<std::string_view, 2> content_checks{"values", "ignore"};
inline constexpr std::array<std::string_view, 3> nan_policies{"reject", "equal", "bitwise"};
inline constexpr std::array<std::string_view, 12> file_formats{
    "text", "f32", "f64", "i8", "i16", "i32", "i64", "u8", "u16", "u32", "u64", "text_comma"};
inline constexpr std::array<std::string_view, 3> dataset_checks{"values", "shape", "presence"};
inline constexpr std::array<std::string_view, 3> attribute_checks{"exact", "close", "ignore"};

constexpr std::span<const std::string_view> choices_of(NanPolicy) {
  return nan_policies;
}
constexpr std::span<const std::string_view> choices_of(ContentCheck) {
  return content_checks;
}
constexpr std::span<const std::string_view> choices_of(FileFormat) {
  return file_formats;
}
constexpr std::span<const std::string_view> choices_of(DatasetCheck) {
  return dataset_checks;
}
constexpr std::span<const std::string_view> choices_of(AttributeCheck) {
  return attribute_checks;
}

namespace detail {

inline constexpr double any_size = std::numeric_limits<double>::max();
inline constexpr double most_ulps = 0x1p52;
inline constexpr std::string_view rtol_doc =
    "relative tolerance, as a fraction of the larger magnitude";
inline constexpr std::string_view atol_doc = "absolute tolerance";
inline constexpr std::string_view nan_doc =
    "what a NaN equals: nothing, any NaN, or a NaN with the same bits";
inline constexpr std::string_view format_doc =
    "file format: text, an array of numbers, or text with decimal commas";

}  // namespace detail

struct ExactParameters {
  static constexpr auto fields() { return std::tuple<>{}; }
  friend bool operator==(const ExactParameters&, const ExactParameters&) = default;
};

struct UlpParameters {
  std::uint64_t ulps = 4;
  double atol = 0;
  NanPolicy nan = NanPolicy::reject;
  FileFormat format = FileFormat::text;

  static constexpr auto fields() {
    using P = UlpParameters;
    return std::make_tuple(field("ulps", &P::ulps, {0, detail::most_ulps, "numbers"},
                                 "maximum distance in units in the last place (ULPs)"),
                           field("atol", &P::atol, {0, detail::any_size}, detail::atol_doc),
                           field("nan", &P::nan, detail::nan_doc),
                           field("format", &P::format, detail::format_doc));
  }
  [[nodiscard]] Tolerance tolerance() const {
    return {.rtol = 0, .atol = atol, .ulps = ulps, .nan = nan};
  }
  friend bool operator==(const UlpParameters&, const UlpParameters&) = default;
};

struct AbsRelParameters {
  double rtol = 1e-9;
  double atol = 0;
  NanPolicy nan = NanPolicy::reject;
  FileFormat format = FileFormat::text;

  static constexpr auto fields() {
    using P = AbsRelParameters;
    return std::make_tuple(field("rtol", &P::rtol, {0, 1}, detail::rtol_doc),
                           field("atol", &P::atol, {0, detail::any_size}, detail::atol_doc),
                           field("nan", &P::nan, detail::nan_doc),
                           field("format", &P::format, detail::format_doc));
  }
  [[nodiscard]] Tolerance tolerance() const {
    return {.rtol = rtol, .atol = atol, .ulps = 0, .nan = nan};
  }
  friend bool operator==(const AbsRelParameters&, const AbsRelParameters&) = default;
};

/// For `content`: what holds for all parts of a file, or for those that a rule names.
struct PartParameters {
  double rtol = 0;
  double rtol32 = 0;
  double rtol16 = 0;
  double atol = 0;
  NanPolicy nan = NanPolicy::equal;
  ContentCheck check = ContentCheck::values;

  static constexpr auto fields() {
    using P = PartParameters;
    return std::make_tuple(
        field("rtol", &P::rtol, {0, 1}, "relative tolerance of all floating-point numbers"),
        field("rtol32", &P::rtol32, {0, 1}, "a larger one for float32 and smaller types"),
        field("rtol16", &P::rtol16, {0, 1}, "a larger one for float16 and bfloat16"),
        field("atol", &P::atol, {0, detail::any_size}, detail::atol_doc),
        field("nan", &P::nan, detail::nan_doc),
        field("check", &P::check, "whether the values of a part are compared"));
  }
  [[nodiscard]] Tolerance tolerance(NumberType type) const {
    const bool is_half = type == NumberType::f16 || type == NumberType::bf16;
    double relative = is_half || type == NumberType::f32 || type == NumberType::f64 ? rtol : 0;
    if (is_half || type == NumberType::f32) relative = std::max(relative, rtol32);
    if (is_half) relative = std::max(relative, rtol16);
    return {.rtol = relative, .atol = atol, .ulps = 0, .nan = nan};
  }
  friend bool operator==(const PartParameters&, const PartParameters&) = default;
};

struct PartRule {
  std::string pattern;  ///< see `matches_path`
  PartParameters parameters;
  friend bool operator==(const PartRule&, const PartRule&) = default;
};

struct ContentParameters {
  PartParameters everywhere;
  std::vector<PartRule> rules;  ///< the last one that matches holds
  [[nodiscard]] const PartParameters& at(std::string_view path) const;
  friend bool operator==(const ContentParameters&, const ContentParameters&) = default;
};

/// What holds for the datasets of a file, or for those that a rule names.
struct DatasetParameters {
  double rtol = 1e-9;
  double atol = 0;
  std::uint64_t ulps = 0;
  NanPolicy nan = NanPolicy::reject;
  DatasetCheck check = DatasetCheck::values;
  AttributeCheck attributes = AttributeCheck::exact;
  std::optional<PartParameters> by_content{};  ///< set where `content` reads an HDF5 file

  static constexpr auto fields() {
    using P = DatasetParameters;
    return std::make_tuple(
        field("rtol", &P::rtol, {0, 1}, detail::rtol_doc),
        field("atol", &P::atol, {0, detail::any_size}, detail::atol_doc),
        field("ulps", &P::ulps, {0, detail::most_ulps, "numbers"},
              "numbers within this many ULPs are equal regardless of rtol and atol"),
        field("nan", &P::nan, detail::nan_doc),
        field("check", &P::check, "what to compare in a dataset besides its name and type"),
        field("attributes", &P::attributes, "how attributes are compared"));
  }
  [[nodiscard]] Tolerance tolerance() const {
    return {.rtol = rtol, .atol = atol, .ulps = ulps, .nan = nan};
  }
  friend bool operator==(const DatasetParameters&, const DatasetParameters&) = default;
};

/// Other parameters for the objects whose path matches a pattern.
struct DatasetRule {
  std::string pattern;  ///< see `matches_path`
  DatasetParameters parameters;
  friend bool operator==(const DatasetRule&, const DatasetRule&) = default;
};

struct Hdf5Parameters {
  DatasetParameters everywhere;
  std::vector<DatasetRule> rules;  ///< the last one that matches holds
  /// The parameters for an object, and if `rule` is given, the index of the rule that gave them or
  /// the number of rules.
  [[nodiscard]] const DatasetParameters& at(std::string_view path,
                                            std::size_t* rule = nullptr) const;
  friend bool operator==(const Hdf5Parameters&, const Hdf5Parameters&) = default;
};

struct ScriptParameters {
  std::string path;
  std::uint64_t wall = 60;
  std::uint64_t cpu = 60;
  std::uint64_t memory = 1024;
  std::uint64_t processes = 32;
  std::uint64_t files = 64;
  std::uint64_t disk = 64;
  std::uint64_t output = 64;

  static constexpr auto fields() {
    using P = ScriptParameters;
    constexpr double day = 86'400;
    return std::make_tuple(
        field("path", &P::path, "program to run: exit code 0 means equal, 1 different"),
        field("wall", &P::wall, {1, day, "s"},
              "wall-clock time limit, after which the program is killed"),
        field("cpu", &P::cpu, {1, day, "s"}, "CPU time limit per process"),
        field("memory", &P::memory, {16, 1 << 20, "MiB"}, "memory limit, per process and in total"),
        field("processes", &P::processes, {1, 4096},
              "maximum number of concurrent processes and threads"),
        field("files", &P::files, {8, 4096}, "maximum number of open files per process"),
        field("disk", &P::disk, {1, 1 << 20, "MiB"}, "size of the in-memory /tmp"),
        field("output", &P::output, {1, 1024, "KiB"}, "maximum size of the program's output"));
  }
  friend bool operator==(const ScriptParameters&, const ScriptParameters&) = default;
};

struct EnsembleParameters {
  std::string summary;
  std::uint64_t pcs = 50;
  double sigmas = 2;
  std::uint64_t fail_pcs = 3;
  std::uint64_t fail_runs = 2;

  static constexpr auto fields() {
    using P = EnsembleParameters;
    return std::make_tuple(
        field("summary", &P::summary,
              "summary of the trusted runs, written by 'nexa result ensemble'"),
        field("pcs", &P::pcs, {1, 10'000}, "number of principal components to test"),
        field("sigmas", &P::sigmas, {0.1, 100},
              "scores beyond this many standard deviations are outliers"),
        field("fail_pcs", &P::fail_pcs, {1, 10'000},
              "number of failing components at which the test fails"),
        field("fail_runs", &P::fail_runs, {1, 1000},
              "a component fails if it is an outlier in this many runs"));
  }
  friend bool operator==(const EnsembleParameters&, const EnsembleParameters&) = default;
};

}  // namespace nexa::validator::compare
