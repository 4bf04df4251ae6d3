#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <utility>
#include <vector>

#include "tests/base/scratch.hpp"
#include "validator/compare/text_values.hpp"
#include "verify/compare/result_comparer.hpp"

namespace nexa::verify::compare::compare_text_cells_test {
namespace {

using validator::compare::Agreement;
using validator::compare::Comparison;
using Pairs = std::initializer_list<std::pair<std::string, std::string>>;

class TextCells : public ::testing::Test {
 protected:
  /// Compares both ways, which must agree.
  Comparison compared(const std::string& spec, const std::string& a, const std::string& b) {
    const auto comparer = ResultComparer::prepare(*validator::compare::parse_comparator(spec));
    const std::string path_a = scratch_.file("a", a);
    const std::string path_b = scratch_.file("b", b);
    Comparison there = *comparer->compare(path_a, path_b);
    EXPECT_EQ(there.agreement, comparer->compare(path_b, path_a)->agreement) << a << " | " << b;
    return there;
  }
  void expect_equal(const std::string& spec, Pairs pairs) {
    for (const auto& [a, b] : pairs) {
      const Comparison found = compared(spec, a, b);
      EXPECT_EQ(found.agreement, Agreement::equal) << a << " | " << b << ": " << found.reason();
    }
  }
  void expect_different(const std::string& spec, Pairs pairs) {
    for (const auto& [a, b] : pairs) {
      EXPECT_EQ(compared(spec, a, b).agreement, Agreement::different)
          << spec << ": " << a << " | " << b;
    }
  }

 private:
  base::testing::Scratch scratch_;
};

// A form feed is a blank that keeps a line from the fast reader of rows.
TEST_F(TextCells, RowsOfNumbersCompareAsAnyOtherLine) {
  const std::vector<std::string> rows{"1.5 2",
                                      "1.5000000001  2",
                                      "1.5,2",
                                      "1.5\t2",
                                      "1.5\t\t2",
                                      "01.5 2",
                                      "1.5 2.0",
                                      "1.5 3",
                                      "0,5",
                                      "-0,5",
                                      "1.5-200",
                                      "1.5 -200",
                                      "1.5 2i",
                                      "1.5e 2",
                                      "1.5.2",
                                      "1.e999 2",
                                      "1.5 99999999999999999999",
                                      "1.5 2\r",
                                      "1.5,2.0,",
                                      ""};
  for (const std::string& a : rows) {
    for (const std::string& b : rows) {
      const auto reason = [&](const std::string& start) {
        return compared("absrel:rtol=1e-6", start + a + "\n1.0\n", start + b + "\n2.0\n").reason();
      };
      EXPECT_EQ(reason("x\ty\n"), reason("x\ty\n\f")) << a << " | " << b;
    }
  }
}

TEST_F(TextCells, DifferentNumbersWithDecimalCommasDiffer) {
  for (const char* spec :
       {"absrel", "ulp", "absrel:rtol=1e-3,atol=1e-6", "ulp:format=text_comma"}) {
    expect_different(spec, {{"case;share\n1;0,5\n", "case;share\n1;0,005\n"},
                            {"0,5", "0,05"},
                            {"1;-0,5;2", "1;0,5;2"},
                            {"x\t-0,5", "x\t0,5"},
                            {"\"-0,5\",2", "\"0,5\",2"},
                            {"[-0,5, 1,5]", "[0,5, 1,5]"},
                            {"1,5e-3", "1,05e-3"},
                            {"1,5e-3", "1,50e-4"},
                            {"1,000.5", "1,0.5"}});
  }
  expect_different("absrel:atol=1", {{"1,5e10", "2,5e10"}, {"1,000", "1,0"}});
  expect_different("absrel:atol=1e-6", {{"7;5,1e-7", "7;5,0"}});
}

TEST_F(TextCells, CommasStillSeparateCells) {
  expect_equal("absrel:rtol=1e-6,atol=1e-12", {{"1,0.5,2.0\n", "1,0.5000001,2.0000001\n"},
                                               {"1,5\n", "1,5.000001\n"},
                                               {"1,2,-0,4\n", "1,2,0,4\n"},
                                               {"9,0\n", "9,1.5e-17\n"},
                                               {"1, 5", "1,5"}});
}

TEST_F(TextCells, DecimalCommasGetTheToleranceOnRequest) {
  EXPECT_EQ(compared("absrel:rtol=1e-3", "1;0,50001", "1;0,50002").reason(),
            "line 1: 50001 and 50002 are 1 apart; for decimal commas use format=text_comma");
  const std::string spec = "absrel:rtol=1e-3,format=text_comma";
  expect_equal(
      spec,
      {{"1;0,50001", "1;0,50002"}, {"0,99999\t1,5E+03", "1\t1500"}, {"1,5+2,5i", "1,50001+2,5i"}});
  expect_different(spec, {{"1.000", "1"}, {"1.000,5", "1.000,6"}, {"1,2,3", "1,2,4"}});
}

TEST_F(TextCells, AValueInAnotherColumnDiffers) {
  expect_different("absrel", {{"a\t\t1.5\n", "a\t1.5\t\n"},
                              {"a\t\t1.5\n", "a\t1.5\n"},
                              {"\t1.5\n", "1.5\t\n"},
                              {"\t1.5\n", "1.5\n"},
                              {"1.5\t", "1.5"},
                              {"a\n\t", "a\n"},
                              {"a\t \t1", "a 1"},
                              {"a b\tc\n", "a\tb c\n"},
                              {"1\t2\nx\ty\n", "1 2\nx\ty\n"},
                              {"1\t+2i", "1+2i"},
                              {"a,,1.5\n", "a,1.5,\n"},
                              {"a;;1.5\n", "a;1.5;\n"},
                              {"| |1|", "|1| |"}});
  EXPECT_EQ(compared("absrel", "x\ty\na\t\t1.5\n", "x\ty\na\t1.5\t\n").reason(),
            "line 2: the columns differ: 2 and 1 tabs before '1.5'");
  expect_equal("absrel", {{"a\t\t1.5\t\r\n", "a \t\t 1.50\t"}, {"1\t2\n3\t4\n", "1  2\n3 4\n"}});
}

TEST_F(TextCells, IntegersGetOnlyTheAbsoluteTolerance) {
  for (const char* spec : {"absrel", "absrel:rtol=0.5", "ulp"}) {
    expect_different(spec, {{"id,x\n10000000001,0.5", "id,x\n10000000002,0.5"},
                            {"chr1:100", "chr1:101"},
                            {"007", "7"}});
  }
  EXPECT_EQ(compared("ulp", "id 3", "id 4").reason(),
            "line 1: 3 and 4 are 1 apart; only atol applies to integers");
  expect_equal("absrel:atol=2", {{"steps 100", "steps 102"}, {"009", "010"}});
  expect_equal("absrel", {{"1000000", "999999.9999999"}, {"-0", "0"}, {"+7", "7"}});
}

TEST_F(TextCells, FortranExponentsOfThreeDigitsAreRead) {
  expect_equal("absrel:rtol=1e-6", {{" 0.3141592-104", " 0.3141593-104"},
                                    {"0.57-104", "5.7e-105"},
                                    {"-.57+104", "-0.57D+104"},
                                    {"1.0-100", "1.0000001-100"},
                                    {"1.0000000+100", "9.9999999E+99"},
                                    {"(0.10-200,0.20+200)", "(1e-201,2e199)"}});
  expect_equal("absrel:atol=1e-12", {{"0.57-104", "0.0"}, {"0.57-104", "-0.31-250"}});
  expect_different("absrel:rtol=1e-6", {{"0.57-104", "0.57-105"}, {"0.57-104", "0.57+104"}});
  expect_different("absrel:atol=1e-12", {{"0.5-100", "0.5-200"},
                                         {"10.25-200", "10.25-300"},
                                         {"1-200", "1-300"},
                                         {"1.25-20", "1.25-30"},
                                         {"1.25-020", "1.25-030"},
                                         {"1.2.3-200", "1.2.3-300"}});
}

TEST_F(TextCells, ComplexNumbersAreComparedByTheirParts) {
  const std::string spec = "absrel:rtol=1e-6,atol=1e-12";
  expect_equal(spec, {{"(1.0000000,-2.0000000)", " (1.0000001, -2.0000001)"},
                      {" (1.5e+00-2.5e-01j)", " (1.5000001e+00-2.5000001e-01j)"},
                      {"(1.5e+00+-2.5e-01j)", "(1.5-0.25j)"},
                      {"[1. +2.j 3.5-0.j]", "[1.0000001+2.j 3.5      +0.j]"},
                      {"2j", "2.0000001j"},
                      {"1e-17j", "-1e-17j"},
                      {"[1] 1+ 2i 12345678+20i", "[1] 1.0000001+2i 12345679+20i"},
                      {"   1.0000 + 1.0e-17i", "   1.0000 - 2.0e-17i"},
                      {"Inf - Infi", "inf-infi"},
                      {"Nani C++ a - b -", "Nani C++ a - b -"}});
  expect_different(spec, {{"1+2j", "1-2j"},
                          {"1+2j", "2+1j"},
                          {"1 + 2i", "1 - 2i"},
                          {"1+2j", "1+2.1j"},
                          {"1+2j", "1 2"},
                          {"1+2j", "1 2j"},
                          {"1+0j", "1"},
                          {"2j", "2"},
                          {"3i", "3j"},
                          {"10000001i", "10000002i"},
                          {"1 - -2i", "1 - 2i"},
                          {"1 - 2", "1 -2"},
                          {"nan+nanj", "nan+nanj"}});
  expect_equal("absrel:nan=equal", {{"NaN - NaNi", "NaN + NaNi"}});
}

TEST_F(TextCells, PiecesOfALongWordAreText) {
  const std::string word(validator::compare::TokenScanner::longest_word, 'x');
  expect_different("absrel:atol=1", {{word + "5", word + "6"}, {word + "5", word + " 5"}});
}

std::vector<std::string> values_of(std::string_view text, std::size_t piece) {
  validator::compare::ValueScanner scanner;
  std::vector<std::string> found;
  std::string buffer;
  while (true) {
    const auto value = scanner.next();
    if (!value) {
      buffer = text.substr(0, piece);
      text.remove_prefix(buffer.size());
      scanner.feed(buffer);
      continue;
    }
    if (value->token.kind == validator::compare::TokenKind::end) return found;
    found.push_back(
        std::to_string(scanner.line()) + ':' + std::to_string(value->token.tabs) + ':' +
        std::string(value->token.text) + ':' +
        std::to_string(value->number ? validator::compare::as_real(*value->number) : -1) + ':' +
        std::to_string(value->comma_number.value_or(-1)));
  }
}

TEST(ValueScanner, DoesNotDependOnThePieces) {
  const std::string text = "1.5 + 2.5i\t\t3+ 4i - - x+\n0,25;0.57-104 (1e+5-2e-3j) -\t\n7 -";
  const auto whole = values_of(text, text.size());
  EXPECT_EQ(whole[1], "1:0:+2.5i:2.500000:-1.000000");
  for (std::size_t piece = 1; piece < 12; ++piece)
    EXPECT_EQ(values_of(text, piece), whole) << piece;
}

}  // namespace
}  // namespace nexa::verify::compare::compare_text_cells_test
