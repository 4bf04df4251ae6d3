#include "formats/job/table_tasks.hpp"

#include <gtest/gtest.h>

#include <string>

#include "formats/job/task_names.hpp"
#include "formats/job/task_table.hpp"

namespace nexa::formats::table_tasks_test {
namespace {

/// `a=1|b=2|;` for each task, or `LINE: ERROR`.
std::string read(const std::string& text) {
  auto table = parse_strict_table(text, "t.csv");
  const auto tasks = table ? job::tasks_of_table(*table, "t.csv") : table.error();
  if (!tasks) return std::to_string(tasks.error().where.line) + ": " + tasks.error().message;
  std::string shown;
  for (const core::JobTask& task : *tasks) {
    for (const auto& [name, value] : task.environment) shown.append(name).append("=" + value + '|');
    shown += ';';
  }
  return shown;
}

TEST(TableTasks, ComeFromWhatOtherProgramsWrite) {
  EXPECT_EQ(read("\"\",\"Sepal.Length\"\n\"1\",5.1\n"), "row_name=1|Sepal_Length=5.1|;");
  EXPECT_EQ(read("\"a\" \"b\"\n\"x\" 1 \"y z\"\n"), "row_name=x|a=1|b=y z|;");
  EXPECT_EQ(read("a\tb\n1\tx\ty\n"), "row_name=1|a=x|b=y|;");
  EXPECT_EQ(read("\"a\",\"b\"\n\"1\",5,\n\"2\",6,7\n"), "row_name=1|a=5|b=|;row_name=2|a=6|b=7|;");
  EXPECT_EQ(read(",Sample Name,16S (%)\n0,s 1,\n"), "row_name=0|Sample_Name=s 1|_16S=|;");
  EXPECT_EQ(read("sep=;\r\na,b;c;;\r\n0,5;x;;\r\n;;;\r\n"), "a_b=0,5|c=x|;");
  EXPECT_EQ(read("dose, mg;b\n1;x\n"), "dose_mg=1|b=x|;");
  EXPECT_EQ(read("#SampleID\tb\n#q2:types\tnumeric\n#s0\t0\ns1\t1\n"), "SampleID=s1|b=1|;");
  EXPECT_EQ(read("# by hand\na,b\n# note\n##1,2\n\"#f00\", \" x,\"\"\ny\"\n5\" disk,"),
            "a=#f00|b= x,\"\ny|;a=5\" disk|b=|;");
  EXPECT_EQ(read("a\n\"\"\n\n1\n"), "a=|;a=1|;");
  EXPECT_EQ(read("Sample Name\ns1\n"), "Sample_Name=s1|;");
}

TEST(TableTasks, WhatIsAmbiguousIsRefusedWithItsLine) {
  EXPECT_EQ(read("a,b,c\n\"1\n\",2,3\n4,\"5, 6\"\n"),
            "4: the row has 2 fields, but the header has 3");
  EXPECT_EQ(read("a,b\n1,x, y\n"), "2: the row has 3 fields, but the header has 2");
  EXPECT_EQ(read("a,b\n1,2\n#3,4\n"), "3: the line could be a comment or a row");
  EXPECT_EQ(read("# a,b\nx,y\nz,w\n"), "1: the line could be a comment or the header");
  EXPECT_EQ(read("a,b\n# contigs,2\n"), "2: the line could be a comment or a row");
  EXPECT_EQ(read("#sample\nA\nB\n"), "1: the line could be a comment or the header");
  EXPECT_EQ(read("#a,b\n# run 2\nx,y\nz,w\n"), "1: the line could be a comment or the header");
  EXPECT_EQ(read(" \"\"\n\"\"\n"), "1: no column has a name");
  EXPECT_EQ(read("a;b,c\n1;2,3\n"), "1: the table can be read with two separators");
  EXPECT_EQ(read("a b\n1 2\n"), "1: the line could name one column or several");
  EXPECT_EQ(read("|a|b|\n|---|---|\n|1|2|\n"), "2: the line could be a rule or a row");
  EXPECT_EQ(read("a,\n1,\n2,note\n"), "3: column 2 has a value, but no name");
  EXPECT_EQ(read("a b,a.b\n1,2\n"), "1: the variable 'a_b' occurs twice");
  EXPECT_EQ(read("a\n\"1\"2\n"), "2: text follows a closing quote");
  EXPECT_EQ(read("a\n\"1\n2\n"), "2: a quote is not closed");
  EXPECT_EQ(read("a\n\xe9\n"), "2: a value is not valid UTF-8 at byte 1");
  EXPECT_EQ(read('a' + std::string(199'999, ',')),
            "1: the table has 200000 columns; the limit is 1000");
}

TEST(TaskNames, AreDistinctAndVisibleDirectories) {
  core::JobArray array{.last = 11, .name_by = {"index"}};
  EXPECT_EQ(job::task_name(*job::naming_of(array), 3, {}), "03");
  const core::TaskNaming naming{.name_by = {"b", "a"}};
  EXPECT_EQ(job::task_name(naming, 0, {{"a", "x/y"}, {"b", ".."}}), "_.._x_y");
  array = {.tasks = {{{{"a", "x/y"}}, {}}, {{{"a", "x_y"}}, {}}}, .name_by = {"a"}};
  EXPECT_EQ(job::naming_of(array).error().message, "tasks 0 and 1 are both named 'x_y'");
  array.tasks[1].environment[0].second = "tasks.csv";
  EXPECT_EQ(job::naming_of(array).error().message, "task 1 cannot be named 'tasks.csv'");
}

TEST(TaskTable, KeepsValuesApartFromItsOwnColumnsAndFromFormulas) {
  const job::TaskTable table{false,
                             {"a", "b", "state"},
                             {{3, "3", 7, "failed", "unverified", {"=1+1", "-0.5", "x,\"y"}}},
                             ""};
  EXPECT_EQ(to_csv(table),
            "index,directory,job,state,assurance,a,b,value.state\n"
            "3,3,7,failed,unverified,'=1+1,-0.5,\"x,\"\"y\"\n");
}

}  // namespace
}  // namespace nexa::formats::table_tasks_test
