#include "daemon/events/screening_request.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "daemon/verify/retest.hpp"
#include "tests/base/scratch.hpp"
#include "tests/daemon/recovery/simulated_nexad.hpp"

namespace nexa::daemon {
namespace {

/// nexad submits the control jobs that are due only in `submitted_controls`.
class ScreeningRequest : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(nexad_.open(scratch_.file("state"), "{trusted_tier: hpc}", false));
  }

  EventSink& events() { return nexad_.events.value(); }
  const NodeRecord& node(const char* name) { return *nexad_.cluster().find_node(name); }

  std::ptrdiff_t submitted_controls() {
    EXPECT_TRUE(nexad_.settle());
    return std::ranges::count_if(nexad_.cluster().jobs(), [](const auto& entry) {
      return entry.second.control.has_value();
    });
  }

 private:
  base::testing::Scratch scratch_;
  SimulatedClock clock_;
  core::Time full_until_;
  std::uint64_t term_ = 1;
  recovery::SimulatedNexad nexad_{clock_, full_until_, term_};
};

TEST_F(ScreeningRequest, RequestsBeforeTheSubmissionShareOneScreening) {
  ASSERT_TRUE(request_screening(events(), node("centre-1"), "schedule"));
  ASSERT_TRUE(request_screening(events(), node("centre-1"), "outvoted replica"));
  EXPECT_EQ(submitted_controls(), 1);
}

TEST_F(ScreeningRequest, EachNodeGetsItsOwnScreening) {
  ASSERT_TRUE(request_screening(events(), node("centre-1"), "schedule"));
  ASSERT_TRUE(request_screening(events(), node("centre-2"), "schedule"));
  EXPECT_EQ(submitted_controls(), 2);
}

TEST_F(ScreeningRequest, ARetestThatIsRequestedTwiceHasOneScreening) {
  ASSERT_TRUE(events().tell(NodeFenced{"centre-1", FenceStage::drained, {}, "wrong result"}));
  ASSERT_TRUE(start_retest(events(), node("centre-1")));
  ASSERT_TRUE(start_retest(events(), node("centre-1")));
  EXPECT_EQ(submitted_controls(), 1);
}

}  // namespace
}  // namespace nexa::daemon
