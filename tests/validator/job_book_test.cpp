#include "validator/job_book.hpp"

#include <gtest/gtest.h>

#include <cstdint>

namespace nexa::validator::job_book_test {
namespace {

TEST(JobBook, UnpacksAJobWhereAnotherWasPagedOut) {
  constexpr std::uint32_t jobs = 64;
  JobBook book;
  book.set_packing_threshold(8);
  for (std::uint32_t id = 1; id <= jobs; ++id) {
    JobRecord& job = book[book.add(core::JobId{id})];
    job.add_replica().order = 1;
    job.add_replica().order = 2;
    book.trim();
  }
  for (std::uint32_t id = 1; id <= jobs; ++id) {
    const JobRecord job = book.page_out(book.find(core::JobId{id}));
    ASSERT_EQ(job.replicas.size(), 2U);
    EXPECT_EQ(job.id.value, id);
    EXPECT_EQ(job.replicas[0].order, 1);
    EXPECT_EQ(job.replicas[1].order, 2);
    book.trim();
  }
}

}  // namespace
}  // namespace nexa::validator::job_book_test
