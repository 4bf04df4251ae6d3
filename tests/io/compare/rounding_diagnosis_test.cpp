#include <gtest/gtest.h>

#include <array>
#include <cmath>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <string>
#include <vector>

#include "io/compare/diagnosis/diagnosis.hpp"
#include "io/hardware/host_class.hpp"
#include "tests/io/scratch.hpp"

namespace nexa::io::compare::rounding_diagnosis_test {
namespace {

/// Two replicas that wrote a file `out`.
struct Replicas {
  Replicas(const std::string& a, const std::string& b) {
    static_cast<void>(one.file("out", a));
    static_cast<void>(two.file("out", b));
  }
  [[nodiscard]] Closeness closeness(const std::string& comparator = "exact") const {
    return closeness_of({{.path = "out", .comparator = comparator}}, one.path(), two.path(),
                        scratch);
  }
  /// Empty if there is no hint.
  [[nodiscard]] std::string hint() const {
    const auto found = diagnose({{.path = "out"}}, {{1, one.path()}}, {2, two.path()}, scratch, 0);
    return found->changes.empty() ? "" : found->changes.front().rules.comparator;
  }

  testing::Scratch one, two;
  std::string scratch = std::filesystem::temp_directory_path();
};

template <class Number>
std::string bytes_of(const std::vector<Number>& values) {
  std::string bytes(values.size() * sizeof(Number), '\0');
  std::memcpy(bytes.data(), values.data(), bytes.size());
  return bytes;
}

template <class Number>
std::string npy(const std::string& type, const std::vector<Number>& values) {
  std::string header = "{'descr': '<" + type + "', 'fortran_order': False, 'shape': (" +
                       std::to_string(values.size()) + ",), }";
  header.resize(118, ' ');
  return std::string("\x93NUMPY\1\0\x76\0", 10) + header + bytes_of(values);
}

/// A wave through zero, with noise of `noise` times its amplitude.
template <class Real>
std::vector<Real> wave(double noise) {
  std::vector<Real> values;
  for (int i = 0; i < 400; ++i) {
    values.push_back(static_cast<Real>(std::sin(i * M_PI / 50) + noise * std::cos(i * 7.0)));
  }
  return values;
}

template <class Real>
std::string lines_of(const std::vector<Real>& values, const char* format) {
  std::string text;
  for (const Real value : values) {
    std::array<char, 40> line{};
    std::snprintf(line.data(), line.size(), format, double{value});
    text += line.data();
  }
  return text;
}

TEST(RoundingDiagnosis, CoversValuesNearZeroAndStillCatchesAnError) {
  const auto check = [](const auto& write, auto real, double noise, double error) {
    using Real = decltype(real);
    const Replicas close(write(wave<Real>(0)), write(wave<Real>(noise)));
    EXPECT_EQ(close.closeness(), Closeness::rounding);
    const std::string hint = close.hint();
    ASSERT_NE(hint, "");
    EXPECT_EQ(close.closeness(hint), Closeness::equal) << hint;
    std::vector<Real> wrong = wave<Real>(noise);
    wrong[10] *= static_cast<Real>(1 + error);
    EXPECT_EQ(Replicas(write(wave<Real>(0)), write(wrong)).closeness(hint), Closeness::far) << hint;
  };
  check([](const auto& values) { return npy("f8", values); }, 0.0, 1e-15, 1e-6);
  check([](const auto& values) { return npy("f4", values); }, 0.0F, 3e-7, 1e-3);
  check([](const auto& values) { return bytes_of(values); }, 0.0, 1e-15, 1e-6);
  check([](const auto& values) { return bytes_of(values); }, 0.0F, 3e-7, 1e-3);
  check([](const auto& values) { return lines_of(values, "%.17g\n"); }, 0.0, 1e-15, 1e-6);
  check([](const auto& values) { return lines_of(values, "%.18e\n"); }, 0.0F, 3e-7, 1e-3);
  check([](const auto& values) { return lines_of(values, "%.8g\n"); }, 0.0F, 3e-7, 1e-3);
  check([](const auto& values) { return lines_of(values, "%.5f\n"); }, 0.0F, 3e-7, 1e-3);
}

TEST(RoundingDiagnosis, KnowsFloat16) {
  const auto halves = [](std::uint16_t first) {
    return npy<std::uint16_t>("f2", {first, 0x4000, 0x7e00});
  };
  EXPECT_EQ(Replicas(halves(0x3c00), halves(0x3c01)).hint(), "content:rtol16=2e-3");
  EXPECT_EQ(Replicas(halves(0x3c00), halves(0x3c40)).closeness(), Closeness::far);
}

TEST(RoundingDiagnosis, AFillValueDoesNotMakeErrorsNearZero) {
  std::vector<double> right = wave<double>(0);
  right.resize(800, 1e20);
  std::vector<double> wrong = right;
  wrong[10] = 3;
  for (std::size_t i = 400; i < 800; i += 2) wrong[i] = std::nextafter(1e20, 0);
  EXPECT_EQ(Replicas(npy("f8", right), npy("f8", wrong)).closeness(), Closeness::far);
}

TEST(RoundingDiagnosis, IntegersAndOtherTextNeverRound) {
  EXPECT_EQ(Replicas(npy<std::int64_t>("i8", {1'000'000'000'000}),
                     npy<std::int64_t>("i8", {1'000'000'000'001}))
                .closeness(),
            Closeness::far);
  EXPECT_EQ(Replicas("1.0000000000000002 yes\n", "1.0 no\n").closeness(), Closeness::far);
}

TEST(RoundingDiagnosis, AnUnknownFormatSparesTheNodeButGetsNoTolerance) {
  const auto file = [](const char* count, double noise) {
    return std::string("\xff\xfe\0\1model\xff\xff\xff\xff\xff\xff\xff", 16) + count +
           "\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff" + bytes_of(wave<double>(noise));
  };
  const Replicas close(file("3", 0), file("3", 1e-15));
  EXPECT_EQ(close.closeness(), Closeness::rounding);
  EXPECT_EQ(close.hint(), "");
  EXPECT_EQ(Replicas(file("3", 0), file("4", 1e-15)).closeness(), Closeness::far);
  EXPECT_EQ(Replicas(file("3", 0), file("3", 1e-3)).closeness(), Closeness::far);
}

TEST(HostClassName, HasThreeLevels) {
  const std::string v2 = "cx16 lahf_lm popcnt pni sse4_1 sse4_2 ssse3";
  EXPECT_EQ(host_class_of({"x86_64", "GenuineIntel", v2, "glibc 2.28"}),
            "x86-64-v2/intel/glibc-2.28");
  EXPECT_EQ(host_class_of({"x86_64", "AuthenticAMD",
                           v2 + " avx avx2 bmi1 bmi2 f16c fma abm movbe xsave", "glibc 2.36"}),
            "x86-64-v3/amd/glibc-2.36");
  EXPECT_EQ(host_class_of({"aarch64", "0x41-0xd40", "asimd sve", ""}),
            "aarch64-sve/0x41-0xd40/unknown");
}

}  // namespace
}  // namespace nexa::io::compare::rounding_diagnosis_test
