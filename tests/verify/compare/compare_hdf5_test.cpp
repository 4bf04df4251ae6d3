#include "verify/compare/hdf5_files.hpp"

#include <gtest/gtest.h>

#include <array>
#include <cmath>
#include <cstring>
#include <functional>
#include <limits>
#include <string>
#include <vector>

#include "tests/base/scratch.hpp"
#include "tests/scheduler/test_size.hpp"
#include "tests/verify/compare/hdf5_maker.hpp"
#include "validator/compare/comparator.hpp"
#include "verify/compare/block_walk.hpp"

namespace nexa::verify::compare::compare_hdf5_test {
namespace {

using base::testing::Scratch;
using formats::hdf5::Handle;
using testing::Hdf5Maker;
using testing::Sizes;
using validator::compare::Agreement;
using validator::compare::Comparison;
using validator::compare::Hdf5Parameters;
using validator::compare::Side;

using Make = std::function<void(Hdf5Maker&)>;

Hdf5Parameters parameters(const std::string& text) {
  return std::get<Hdf5Parameters>(*validator::compare::parse_comparator(text));
}

/// Two files, compared both ways.
Comparison compared(const Make& a, const Make& b, const std::string& comparator = "hdf5") {
  const Scratch scratch;
  const std::array<std::string, 2> paths{scratch.file("a.h5"), scratch.file("b.h5")};
  {
    Hdf5Maker file(paths[0]);
    a(file);
  }
  {
    Hdf5Maker file(paths[1]);
    b(file);
  }
  const auto file_a = open_result_file(paths[0], Links::follow);
  const auto file_b = open_result_file(paths[1], Links::follow);
  auto there = compare_hdf5(*file_a, *file_b, "", parameters(comparator));
  const auto back = compare_hdf5(*file_b, *file_a, "", parameters(comparator));
  EXPECT_TRUE(there && back);
  EXPECT_EQ(there->agreement, back->agreement);
  EXPECT_EQ(there->distance, back->distance);
  EXPECT_EQ(there->values, back->values);
  EXPECT_EQ(there->mismatches, back->mismatches);
  EXPECT_EQ(there->difference_count, back->difference_count);
  EXPECT_EQ(there->bias_count, back->bias_count);
  return std::move(*there);
}

std::vector<double> ramp(std::size_t count, double step = 1) {
  std::vector<double> values(count);
  for (std::size_t i = 0; i < count; ++i) values[i] = 1 + step * static_cast<double>(i);
  return values;
}

Make holding(std::vector<double> values, const Sizes& sizes, const Sizes& chunk = {},
             unsigned gzip = 0) {
  return [=](Hdf5Maker& file) { file.doubles("u", sizes, values, chunk, gzip); };
}

TEST(CompareHdf5, HowValuesAreStoredDoesNotMatter) {
  const std::vector<double> values = ramp(60 * 70);
  for (const Make& other :
       {holding(values, {60, 70}, {7, 11}, 4), holding(values, {60, 70}, {1, 70}),
        holding(values, {60, 70}, {60, 1}, 1)}) {
    const Comparison found = compared(holding(values, {60, 70}), other);
    EXPECT_EQ(found.agreement, Agreement::equal) << found.reason();
    EXPECT_EQ(found.values, values.size());
  }
}

TEST(CompareHdf5, SaysWhereAValueDiffers) {
  std::vector<double> values = ramp(60 * 70);
  std::vector<double> other = values;
  other[33 * 70 + 44] *= 1.001;
  for (const Sizes& chunk : {Sizes{}, Sizes{7, 11}, Sizes{60, 1}}) {
    const Comparison found = compared(holding(values, {60, 70}), holding(other, {60, 70}, chunk));
    EXPECT_EQ(found.agreement, Agreement::different);
    EXPECT_EQ(found.differences[0].where, "/u[33, 44]");
    EXPECT_EQ(found.largest->where, "/u[33, 44]");
    EXPECT_EQ(found.mismatches, 1);
  }
  const Comparison close =
      compared(holding(values, {60, 70}), holding(other, {60, 70}), "hdf5:rtol=1e-2");
  EXPECT_EQ(close.agreement, Agreement::equal);
  EXPECT_NEAR(close.distance, 0.1, 0.001);
}

TEST(CompareHdf5, AnotherShapeIsDifferent) {
  // Attack A28: a transposed or truncated array, on which h5diff exits with 0.
  const std::vector<double> zeros(12, 0.0);
  const std::string any = "hdf5:rtol=1,atol=1e300";
  EXPECT_EQ(compared(holding(zeros, {3, 4}), holding(zeros, {4, 3}), any).reason(),
            "/u: the shape [3, 4] and the shape [4, 3]");
  EXPECT_EQ(compared(holding(zeros, {12}), holding(zeros, {11}), any).agreement,
            Agreement::different);
  EXPECT_EQ(compared(holding(zeros, {12}), holding(zeros, {12, 1}), any).agreement,
            Agreement::different);
  EXPECT_EQ(compared(holding(zeros, {}), holding(zeros, {1}), any).reason(),
            "/u: a single value and the shape [1]");
  EXPECT_EQ(compared(holding(zeros, {0, 3}), holding(zeros, {0, 4}), any).agreement,
            Agreement::different);
  EXPECT_EQ(compared(holding(zeros, {0, 3}), holding(zeros, {0, 3}), any).agreement,
            Agreement::equal);
}

TEST(CompareHdf5, AnotherTypeIsDifferent) {
  const std::array<std::int64_t, 2> values{1, 2};
  const auto of_type = [&](hid_t type) {
    return [&values, type](Hdf5Maker& file) {
      file.dataset("n", type, H5T_NATIVE_INT64, {2}, values.data());
    };
  };
  EXPECT_EQ(compared(of_type(H5T_STD_I32LE), of_type(H5T_STD_I64LE)).reason(),
            "/n: int32 and int64");
  EXPECT_EQ(compared(of_type(H5T_STD_I32LE), of_type(H5T_STD_U32LE)).reason(),
            "/n: int32 and uint32");
  EXPECT_EQ(compared(of_type(H5T_STD_I32LE), of_type(H5T_STD_I32BE)).reason(),
            "/n: int32 and big-endian int32");
  EXPECT_EQ(compared(of_type(H5T_IEEE_F32LE), of_type(H5T_IEEE_F64LE)).reason(),
            "/n: float32 and float64");
  const hid_t big_endian = H5T_STD_I32BE;
  EXPECT_EQ(compared(of_type(big_endian), of_type(big_endian)).agreement, Agreement::equal);
}

TEST(CompareHdf5, NamesAndKindsMustMatch) {
  const auto one = [](Hdf5Maker& file) { file.doubles("g/u", {2}, {1, 2}); };
  const auto two = [](Hdf5Maker& file) {
    file.doubles("g/u", {2}, {1, 2});
    file.doubles("g/v", {2}, {1, 2});
  };
  EXPECT_EQ(compared(one, two).reason(), "/g/v: only in B");
  const auto kind = [](Hdf5Maker& file) { file.group("g/u"); };
  EXPECT_EQ(compared(one, kind).reason(), "/g/u: a dataset and a group");
}

TEST(CompareHdf5, RulesHoldForWhatTheyName) {
  const auto file_with = [](double u, double wall, std::size_t steps) {
    return [=](Hdf5Maker& file) {
      file.doubles("fields/u", {1}, {u});
      file.doubles("log/wall", {1}, {wall});
      file.doubles("log/steps", {steps}, ramp(steps));
    };
  };
  const Make a = file_with(1, 10, 3);
  const Make b = file_with(1.01, 20, 5);
  EXPECT_EQ(compared(a, b, "hdf5").difference_count, 3);
  EXPECT_EQ(compared(a, b, "hdf5+/fields/*:rtol=0.1+/log/**:check=presence").agreement,
            Agreement::equal);
  EXPECT_EQ(compared(a, b, "hdf5:rtol=0.1+/log/**:check=shape").reason(),
            "/log/steps: the shape [3] and the shape [5]");
  const Comparison typo =
      compared(a, b, "hdf5:rtol=1+/lgo/**:check=presence+/log/*:check=presence");
  EXPECT_EQ(typo.agreement, Agreement::incomparable);
  EXPECT_EQ(typo.reason(), "no object matches the rule '/lgo/**'");
}

TEST(CompareHdf5, AttributesAreComparedAsAsked) {
  const auto with = [](double value) {
    return [=](Hdf5Maker& file) {
      const Handle u = file.doubles("u", {1}, {1});
      Hdf5Maker::attribute(u, "dt", value);
    };
  };
  EXPECT_EQ(compared(with(1), with(1)).agreement, Agreement::equal);
  const Comparison found = compared(with(1), with(1 + 1e-12));
  EXPECT_EQ(found.agreement, Agreement::different);
  EXPECT_EQ(found.differences[0].where, "/u@dt");
  EXPECT_EQ(compared(with(1), with(1 + 1e-12), "hdf5:attributes=close").agreement,
            Agreement::equal);
  EXPECT_EQ(compared(with(1), with(2), "hdf5:attributes=ignore").agreement, Agreement::equal);
  EXPECT_EQ(compared(with(NAN), with(NAN)).agreement, Agreement::equal);
  EXPECT_EQ(compared(with(1), holding({1}, {1})).reason(), "/u@dt: only in A");
}

TEST(CompareHdf5, StringsAreComparedByTheirText) {
  const auto with = [](const char* text) {
    return [=](Hdf5Maker& file) {
      const std::array<const char*, 2> values{"same", text};
      const Handle type = Hdf5Maker::text_type();
      file.dataset("names", type.get(), type.get(), {2}, values.data());
      std::array<char, 8> fixed{};
      std::copy_n(text, std::min<std::size_t>(8, std::strlen(text)), fixed.begin());
      const Handle fixed_type(H5Tcopy(H5T_C_S1));
      H5Tset_size(fixed_type.get(), fixed.size());
      file.dataset("fixed", fixed_type.get(), fixed_type.get(), {}, fixed.data());
    };
  };
  EXPECT_EQ(compared(with("x"), with("x")).agreement, Agreement::equal);
  const Comparison found = compared(with("x"), with("y"));
  ASSERT_EQ(found.difference_count, 2);
  EXPECT_EQ(found.differences[0].where, "/fixed");
  EXPECT_EQ(found.differences[1].where, "/names[1]");
  EXPECT_EQ(found.differences[1].what, "'x' and 'y'");
  const auto unwritten = [](Hdf5Maker& file) {
    const Handle type = Hdf5Maker::text_type();
    file.dataset("names", type.get(), type.get(), {2}, nullptr);
  };
  EXPECT_EQ(compared(unwritten, unwritten).agreement, Agreement::equal);
}

struct Particle {
  std::int32_t id;
  double x[2];
  std::uint8_t kind;
};

TEST(CompareHdf5, CompoundValuesAreComparedByTheirMembers) {
  const auto with = [](double x, std::uint8_t kind) {
    return [=](Hdf5Maker& file) {
      const hsize_t two = 2;
      const Handle position(H5Tarray_create2(H5T_NATIVE_DOUBLE, 1, &two));
      const Handle kinds(H5Tenum_create(H5T_NATIVE_UINT8));
      const std::array<std::uint8_t, 2> codes{0, 1};
      H5Tenum_insert(kinds.get(), "gas", &codes[0]);
      H5Tenum_insert(kinds.get(), "star", &codes[1]);
      const Handle type(H5Tcreate(H5T_COMPOUND, sizeof(Particle)));
      H5Tinsert(type.get(), "id", HOFFSET(Particle, id), H5T_NATIVE_INT32);
      H5Tinsert(type.get(), "x", HOFFSET(Particle, x), position.get());
      H5Tinsert(type.get(), "kind", HOFFSET(Particle, kind), kinds.get());
      std::vector<Particle> values(5000, Particle{1, {2, 3}, 0});
      values[4321].x[1] = x;
      values[4321].kind = kind;
      file.dataset("p", type.get(), type.get(), {values.size()}, values.data());
    };
  };
  const Comparison equal = compared(with(3, 0), with(3.0000001, 0), "hdf5:rtol=1e-6");
  EXPECT_EQ(equal.agreement, Agreement::equal) << equal.reason();
  EXPECT_EQ(equal.values, 5000 * 3);
  EXPECT_EQ(equal.largest->where, "/p.x[4321]");
  const Comparison found = compared(with(3, 0), with(4, 1), "hdf5:rtol=1e-6");
  EXPECT_EQ(found.difference_count, 2);
  EXPECT_EQ(found.differences[0].where, "/p.x[4321]");
  EXPECT_EQ(found.differences[1].where, "/p.kind[4321]");
}

TEST(CompareHdf5, SequencesAndReferencesAreCompared) {
  const auto with = [](double value, std::size_t length, const char* target) {
    return [=](Hdf5Maker& file) {
      const Handle t1 = file.doubles("t1", {1}, {1});
      const Handle t2 = file.doubles("t2", {1}, {1});
      std::vector<double> values(length, value);
      hvl_t sequence{length, values.data()};
      const Handle type(H5Tvlen_create(H5T_NATIVE_DOUBLE));
      file.dataset("s", type.get(), type.get(), {}, &sequence);
      hobj_ref_t reference = 0;
      H5Rcreate(&reference, file.id(), target, H5R_OBJECT, -1);
      file.dataset("r", H5T_STD_REF_OBJ, H5T_STD_REF_OBJ, {1}, &reference);
    };
  };
  EXPECT_EQ(compared(with(1, 3, "t1"), with(1, 3, "t1")).agreement, Agreement::equal);
  EXPECT_EQ(compared(with(1, 3, "t1"), with(1, 3, "t2")).reason(), "/r[0]: '/t1' and '/t2'");
  EXPECT_EQ(compared(with(1, 3, "t1"), with(1, 4, "t1")).reason(), "/s: 3 and 4 elements");
  EXPECT_EQ(compared(with(1, 3, "t1"), with(2, 3, "t1")).mismatches, 3);
  EXPECT_EQ(compared(with(1, 3, "t1"), with(1.1, 3, "t1"), "hdf5:rtol=0.2").agreement,
            Agreement::equal);
}

TEST(CompareHdf5, LinksAreNotFollowed) {
  const auto soft = [](const char* target) {
    return [=](Hdf5Maker& file) {
      H5Lcreate_soft(target, file.id(), "link", H5P_DEFAULT, H5P_DEFAULT);
    };
  };
  EXPECT_EQ(compared(soft("/nowhere"), soft("/nowhere")).agreement, Agreement::equal);
  EXPECT_EQ(compared(soft("/a"), soft("/b")).agreement, Agreement::different);
  const auto external = [](Hdf5Maker& file) {
    H5Lcreate_external("/etc/passwd", "/x", file.id(), "link", H5P_DEFAULT, H5P_DEFAULT);
  };
  EXPECT_EQ(compared(external, external).agreement, Agreement::equal);
  EXPECT_EQ(compared(soft("/a"), external).reason(),
            "/link: a symbolic link and a link to another file");
}

TEST(CompareHdf5, ValuesInOtherFilesAreNotRead) {
  const Scratch scratch;
  const std::string secret = scratch.file("secret", "12345678");
  const auto outside = [&](Hdf5Maker& file) {
    const hsize_t eight = 8;
    const Handle space(H5Screate_simple(1, &eight, nullptr));
    const Handle properties(H5Pcreate(H5P_DATASET_CREATE));
    H5Pset_external(properties.get(), secret.c_str(), 0, 8);
    const Handle made(H5Dcreate2(file.id(), "u", H5T_STD_U8LE, space.get(), H5P_DEFAULT,
                                 properties.get(), H5P_DEFAULT));
    ASSERT_TRUE(made.is_valid());
  };
  const auto inside = [](Hdf5Maker& file) {
    file.dataset("u", H5T_STD_U8LE, H5T_NATIVE_UINT8, {8}, "12345678");
  };
  const Comparison found = compared(outside, inside);
  EXPECT_EQ(found.agreement, Agreement::incomparable);
  EXPECT_EQ(found.unreadable, Side::a);
  EXPECT_EQ(found.reason(), "/u: A: the values are stored in external files, which are not read");
}

TEST(CompareHdf5, ChunksThatWouldFillTheMemoryAreNotRead) {
  const auto bomb = [](Hdf5Maker& file) {
    file.dataset("u", H5T_IEEE_F64LE, H5T_NATIVE_DOUBLE, {1U << 28}, nullptr, {1U << 28}, 9);
  };
  const Comparison found = compared(bomb, bomb);
  EXPECT_EQ(found.agreement, Agreement::incomparable);
  EXPECT_EQ(found.unreadable, Side::both);
  EXPECT_EQ(found.reason(), "/u: the chunk size exceeds the limit of 48 MiB");
}

TEST(CompareHdf5, MoreValuesThanTheFileCanHoldAreNotLookedAt) {
  const auto endless = [](Hdf5Maker& file) {
    const Sizes size{1'000'000'000, 1'000'000'000};
    file.dataset("u", H5T_IEEE_F64LE, H5T_NATIVE_DOUBLE, size, nullptr, {1000, 1000});
  };
  EXPECT_EQ(compared(endless, endless).reason(),
            "/u: the dataset has more values than its file can hold");
}

TEST(CompareHdf5, OneLongStringAgainAndAgainDoesNotFillTheMemory) {
  // Each element refers to a copy here, and to one and the same string in a file made by hand; what
  // is read is the same.
  const auto strings = [](std::size_t bytes) {
    return [=](Hdf5Maker& file) {
      const std::string text(bytes, 'x');
      const std::vector<const char*> values(100, text.c_str());
      const Handle type = Hdf5Maker::text_type();
      file.dataset("s", type.get(), type.get(), {values.size()}, values.data());
    };
  };
  EXPECT_EQ(compared(strings(1000), strings(1000)).agreement, Agreement::equal);
  const Comparison found = compared(strings(1'000'000), strings(1000));
  EXPECT_EQ(found.unreadable, Side::a);
  EXPECT_EQ(found.reason(), "/s: A: 100 of its values take more than 64 MiB");
}

TEST(CompareHdf5, CirclesOfGroupsEnd) {
  const auto circle = [](Hdf5Maker& file) {
    file.doubles("g/u", {1}, {1});
    H5Lcreate_hard(file.id(), "/", file.id(), "/g/up", H5P_DEFAULT, H5P_DEFAULT);
  };
  EXPECT_EQ(compared(circle, circle).agreement, Agreement::equal);
}

TEST(CompareHdf5, DeepGroupsAreRefused) {
  const auto deep = [](Hdf5Maker& file) {
    std::string path;
    for (int i = 0; i < 120; ++i) path += "/g";
    file.group(path);
  };
  EXPECT_EQ(compared(deep, deep).agreement, Agreement::incomparable);
}

TEST(CompareHdf5, LongDoublesCannotBeCompared) {
  const auto quad = [](Hdf5Maker& file) {
    const long double value = 1;
    file.dataset("u", H5T_NATIVE_LDOUBLE, H5T_NATIVE_LDOUBLE, {1}, &value);
  };
  EXPECT_EQ(compared(quad, quad).reason(), "/u: numbers of 16 bytes cannot be compared");
}

TEST(CompareHdf5, BiasIsToldByDataset) {
  std::vector<double> values = ramp(100);
  std::vector<double> moved = values;
  for (double& value : moved) value *= 1 + 0.9e-6;
  const Comparison found =
      compared(holding(values, {100}), holding(moved, {100}), "hdf5:rtol=1e-6");
  EXPECT_EQ(found.agreement, Agreement::equal);
  ASSERT_EQ(found.bias_count, 1);
  EXPECT_EQ(found.biases[0].where, "/u");
}

TEST(CompareHdf5, FilesThatAreNoneAreUnreadable) {
  const Scratch scratch;
  const std::string good = scratch.file("good.h5");
  { Hdf5Maker file(good); }
  std::string cut = base::testing::bytes_of(good);
  const std::string bad = scratch.file("bad.h5", cut.substr(0, cut.size() / 2));
  const auto a = open_result_file(good, Links::follow);
  const auto b = open_result_file(bad, Links::follow);
  const auto found = compare_hdf5(*a, *b, "x.h5", {});
  ASSERT_TRUE(found);
  EXPECT_EQ(found->agreement, Agreement::incomparable);
  EXPECT_EQ(found->unreadable, Side::b);
  EXPECT_NE(found->reason().find("x.h5: B is not an HDF5 file"), std::string::npos);
  EXPECT_EQ(compare_hdf5(*b, *b, "", {})->unreadable, Side::both);
}

TEST(CompareHdf5, AFileEqualsItself) {
  const Scratch scratch;
  const std::string path = scratch.file("a.h5");
  {
    Hdf5Maker file(path);
    file.doubles("g/u", {3}, {1, 2, 3});
  }
  const auto a = open_result_file(path, Links::follow);
  EXPECT_EQ(compare_hdf5(*a, *a, "", {})->agreement, Agreement::equal);
}

TEST(CompareHdf5, SpoiledBytesNeverCrash) {
  if (nexa::test::sanitized) GTEST_SKIP() << "libhdf5 1.10 reads beyond its own buffers";
  const Scratch scratch;
  const std::string path = scratch.file("a.h5");
  {
    Hdf5Maker file(path);
    const Handle u = file.doubles("g/u", {50, 20}, ramp(1000), {10, 20}, 4);
    Hdf5Maker::attribute(u, "dt", 0.5);
  }
  const std::string good = base::testing::bytes_of(path);
  const auto a = open_result_file(path, Links::follow);
  for (std::size_t at = 0; at < good.size(); at += 1 + good.size() / 300) {
    std::string bad = good;
    bad[at] = static_cast<char>(bad[at] ^ 0x5a);
    const auto b = open_result_file(scratch.file("b.h5", bad), Links::follow);
    const auto found = compare_hdf5(*a, *b, "", {});
    ASSERT_TRUE(found);
    EXPECT_NE(found->unreadable, Side::a) << "byte " << at;
  }
}

TEST(BlockWalk, VisitsEachElementOnce) {
  const Extent size{5, 7, 3};
  for (const Extent& block : {Extent{5, 7, 3}, Extent{1, 1, 1}, Extent{2, 3, 2}, Extent{1, 7, 3}}) {
    std::vector<int> seen(5 * 7 * 3, 0);
    std::uint64_t index = 0;
    for (BlockWalk walk(size, block); walk.has_block(); walk.advance()) {
      for (std::uint64_t i = 0; i < walk.elements(); ++i, ++index) {
        const Extent at = coordinates_at(size, block, index);
        ++seen[(at[0] * 7 + at[1]) * 3 + at[2]];
      }
    }
    EXPECT_EQ(seen, std::vector<int>(seen.size(), 1));
  }
}

TEST(BlockFor, TakesWholeChunksWithinTheLimit) {
  EXPECT_EQ(block_for({1000, 1000}, {}, {}, 8, 8000 * 4), (Extent{4, 1000}));
  EXPECT_EQ(block_for({1000, 1000}, {}, {}, 8, 4000), (Extent{1, 500}));
  EXPECT_EQ(block_for({1000, 1000}, {100, 10}, {}, 8, 80'000), (Extent{100, 100}));
  EXPECT_EQ(block_for({1000, 1000}, {}, {100, 10}, 8, 80'000), (Extent{100, 100}));
  EXPECT_EQ(block_for({}, {}, {}, 8, 80'000), Extent{});
  EXPECT_EQ(block_for({5}, {100}, {}, 8, 80'000), Extent{5});
  for (const Extent& chunk : {Extent{1000, 1}, Extent{1, 1000}, Extent{1000, 1000}}) {
    const Extent block = block_for({1000, 1000}, chunk, {1000, 1}, 8, 80'000);
    EXPECT_EQ(block, block_for({1000, 1000}, {1000, 1}, chunk, 8, 80'000));
    EXPECT_LE(block[0] * block[1], 10'000);
    EXPECT_GE(block[0] * block[1], 1);
  }
}

}  // namespace
}  // namespace nexa::verify::compare::compare_hdf5_test
