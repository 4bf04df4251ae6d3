#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "formats/records/strict_table.hpp"
#include "formats/records/table_reader.hpp"

namespace nexa::formats::table_layout_test {
namespace {

std::string place_and_text(const core::Error& error) {
  return std::to_string(error.where.line) + ": " + error.message;
}

/// The first column, or the error.
std::string by_reader(const std::string& text) {
  auto table = TableReader::open(*base::open_text(base::memory_bytes(text, "t.csv")));
  if (!table) return place_and_text(table.error());
  table->expect_times({table->column({"when"})});
  std::string cells = table->header()[0];
  for (auto more = table->next(); !more || *more; more = table->next()) {
    if (!more) return place_and_text(more.error());
    cells += ' ' + std::string((*table)[0]);
  }
  return cells;
}

std::string by_strict_parser(const std::string& text) {
  const auto table = parse_strict_table(text, "t.csv");
  if (!table) return place_and_text(table.error());
  std::string cells = table->header.cells[0];
  for (const StrictTable::Row& row : table->rows) cells += ' ' + row.cells[0];
  return cells;
}

void expect_both(const std::string& text, const std::string& expected) {
  EXPECT_EQ(by_reader(text), expected) << text;
  EXPECT_EQ(by_strict_parser(text), expected) << text;
}

TEST(TableLayout, TitlesAreSkipped) {
  for (const char* title : {"Spring samples\n", "Spring samples,,,\n,,,\n", "Lab 4\nMay 2025\n\n",
                            "\"Samples, spring\",,,\n", "Samples, spring\n\n", "Samples\r\n\r\n"})
    expect_both(title + std::string("id,dose,kind,site\na,1,x,u\nb,2,y,v\n"), "id a b");
  expect_both("Samples\n\nid;kind\na;x\n", "id a");
}

TEST(TableLayout, AHeaderIsNoTitle) {
  expect_both("id,kind\n\na,x\nb,y\n", "id a b");
  expect_both("id;kind\na,b;x\n1,5;y\n", "id a,b 1,5");
  expect_both("id\n\na\nb\n", "id a b");
  EXPECT_EQ(by_strict_parser(",kind\na,x\nb,1\n"), " a b");
  EXPECT_EQ(by_strict_parser("name\nSmith, Jo\nDoe, Al\n"),
            "2: the row has 2 fields, but the header has 1");
}

TEST(TableLayout, TotalsAreRefusedWithTheirLine) {
  for (const char* row :
       {"Total,4,", "TOTAL:,4,all", "Grand total,,", "sum,4,", "Mean,2,", ",4,"}) {
    expect_both("id,dose,kind\na,1,x\nb,3,y\n" + std::string(row) + "\nc,5,z\n",
                "4: the row seems to hold totals");
  }
  expect_both("seed\n1\n2\nTotal\n", "4: the row seems to hold totals");
}

TEST(TableLayout, UnitsAreRefusedWithTheirLine) {
  for (const char* row : {",mg,", ",[nmol],", "text,mg/L,-", ",-,", "-,(s),-"}) {
    expect_both("id,dose,kind\n" + std::string(row) + "\na,1,x\n",
                "2: the row seems to hold units");
  }
}

TEST(TableLayout, ValuesThatResembleLabelsAreData) {
  expect_both("pool,size\nmax,4\nmin,4\nmean,4\nsum,4\ntotal,4\n", "pool max min mean sum total");
  expect_both("rna,reads,kit\npolya,5,x\ntotal,5,y\n", "rna polya total");
  expect_both("unit,strand\ns,-\nms,+\n", "unit s ms");
  expect_both("id,k\na,auto\nb,3\n", "id a b");
  EXPECT_EQ(by_strict_parser("op,n\na,1\nb,1\n\"total\",2\n"), "op a b total");
}

TEST(SpreadsheetDates, AreReadWhereTheyHaveOneReading) {
  for (const char* date : {"1/13/2025 8:05 PM", "13/01/2025 20:05", "13.01.2025 20:05:00",
                           "2025/01/13 20:05", "13 Jan 2025 20:05", "13-Jan-2025 8:05:00 pm"})
    EXPECT_EQ(by_reader("when,n\n" + std::string(date) + ",1\n"), "when 2025-01-13T20:05:00");
  EXPECT_EQ(by_reader("when,n\n1/2/2025 12:00 AM,1\n13/2/2025 0:00,1\n"),
            "when 2025-02-01T00:00:00 2025-02-13T00:00:00");
  EXPECT_EQ(by_reader("when,n\n1/2/2025 8:00,1\n1/13/2025 8:00,1\n"),
            "when 2025-01-02T08:00:00 2025-01-13T08:00:00");
}

TEST(SpreadsheetDates, AreNeverGuessed) {
  EXPECT_EQ(by_reader("when,n\n1/1/2025 8:00,1\n1/2/2025 8:00,1\n"),
            "3: '1/2/2025 8:00' could start with the day or the month");
  EXPECT_EQ(by_reader("when,n\n13/1/2025 8:00,1\n1/13/2025 8:00,1\n"),
            "2: '13/1/2025 8:00' could start with the day or the month");
  EXPECT_EQ(by_reader("when,n\n45663.33,1\n45664,1\n"),
            "2: the times seem to be a spreadsheet's dates, which count days");
  EXPECT_EQ(by_reader("when,n\n0,1\n45663.33,1\n"), "when 0 45663.33");
}

}  // namespace
}  // namespace nexa::formats::table_layout_test
