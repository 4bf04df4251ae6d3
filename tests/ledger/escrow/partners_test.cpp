// Replicas that span the nodes of several owners.
#include "tests/ledger/money_desk.hpp"

namespace nexa::ledger::partners_test {
namespace {

using core::JobId;
using core::NodeId;
using core::ReplicaId;
using test::seconds;

/// One replica of eight slots: three on node 7, four on node 8 and one on node 9. It earns 975.
struct PartnerDesk : test::MoneyDesk {
  explicit PartnerDesk(StreamMode stream = StreamMode::none) {
    JobTerms job = terms(1);
    job.stream = stream;
    submit(job);
    assign(1, 1, 7);
    ok(money.add_partners(JobId(1), ReplicaId(1), {{NodeId(8), 4, 8}, {NodeId(9), 1, 8}}, now));
  }
  void accept() { settle(1, verdict({report(1, ReplicaOutcome::valid, 100)}, 1)); }
  static Verdict refusal() {
    return {
        .reports = {report(1, ReplicaOutcome::invalid, 100)}, .canonical = {}, .arbitrations = {}};
  }
  std::vector<Amount> balances() { return {has("node:7"), has("node:8"), has("node:9")}; }
};

const std::vector<Amount> by_slots{367, 487, 121};
const std::vector<Amount> nothing{0, 0, 0};

TEST(Partners, are_paid_by_their_slots_when_the_reward_vests) {
  PartnerDesk desk;
  desk.accept();
  EXPECT_EQ(desk.balances(), nothing);
  desk.wait(seconds(3600));
  EXPECT_EQ(desk.balances(), by_slots);
  desk.expect_closed(1);
  desk.expect_sound();
}

TEST(Partners, all_pay_back_when_the_verdict_is_revised) {
  PartnerDesk desk;
  desk.accept();
  desk.wait(seconds(3600));
  desk.ok(desk.money.revise(JobId(1), PartnerDesk::refusal(), desk.now));
  EXPECT_EQ(desk.balances(), nothing);
  EXPECT_EQ(desk.ledger.account(desk.alice).balance().magnitude, 1'000'000U);
  desk.expect_sound();
}

TEST(Partners, share_an_immediate_stream_and_its_loss) {
  PartnerDesk desk(StreamMode::immediate);
  desk.ok(desk.money.open_stream(JobId(1), ReplicaId(1), desk.now));
  desk.wait(seconds(100));
  desk.ok(desk.money.tick(JobId(1), ReplicaId(1), 100, desk.now));
  desk.ok(desk.money.close_stream(JobId(1), ReplicaId(1), desk.now));
  EXPECT_EQ(desk.balances(), by_slots);
  desk.settle(1, PartnerDesk::refusal());
  EXPECT_EQ(desk.balances(), nothing);
  desk.expect_sound();
}

}  // namespace
}  // namespace nexa::ledger::partners_test
