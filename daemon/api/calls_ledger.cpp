// Checkpoints of the ledger, and proofs in the formats that `nexa ledger` checks.

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "daemon/api/calls.hpp"
#include "journal/ledger_proof.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;
using Prover =
    std::function<core::Result<Json>(const std::string& ledger, const journal::SignedCheckpoint&)>;

/// A proof takes a pass over the ledger's file, so a worker makes it.
void answer_with_proof(Call&& call, Prover prove) {
  const auto checkpoint = call.events.sign_ledger(call.keys.ledger());
  if (!checkpoint) return refuse(call, checkpoint.error());
  constexpr unsigned most_open_proofs = 8;
  unsigned& open = call.api.open_proofs[call.caller.user];
  if (open == most_open_proofs) {
    return refuse(call, core::ErrorCode::unreachable, "eight of your proofs are being computed",
                  "try again later");
  }
  ++open;
  const auto asked = std::make_shared<Call>(std::move(call));
  const auto proof = std::make_shared<core::Result<Json>>(Json());
  asked->workers.run([proof, prove = std::move(prove), path = asked->events.state().ledger(),
                      head = *checkpoint] { *proof = prove(path, head); },
                     [asked, proof] {
                       --asked->api.open_proofs[asked->caller.user];
                       if (!*proof) return refuse(*asked, proof->error());
                       answer_with(*asked, std::move(**proof));
                     });
}

/// False after an answer.
bool may_read_entry(const Call& call, std::uint64_t entry) {
  if (call.caller.is_admin) return true;
  const JobRecord* const job = job_of(call);
  if (job == nullptr) return false;
  const std::vector<JobEntry> entries = call.events.cluster().entries_of(job->id);
  if (std::any_of(entries.begin(), entries.end(),
                  [&](const JobEntry& one) { return one.number == entry; })) {
    return true;
  }
  refuse(call, core::ErrorCode::not_found,
         "entry " + std::to_string(entry) + " is not about this job",
         "the job's escrow lists its entries", "/entry");
  return false;
}

}  // namespace

void call_ledger_checkpoint(Call&& call) {
  const auto head = call.events.sign_ledger(call.keys.ledger());
  if (!head) return refuse(call, head.error());
  answer_with(call, {{"size", head->checkpoint.tree.size},
                     {"checkpoint", base::to_text(head->note)},
                     {"key", call.keys.ledger().key().to_text()}});
}

void call_ledger_proof(Call&& call) {
  const auto entry = number_of(call, "entry");
  if (!entry || !may_read_entry(call, *entry)) return;
  answer_with_proof(std::move(call),
                    [entry](const std::string& ledger,
                            const journal::SignedCheckpoint& head) -> core::Result<Json> {
                      const auto proven = journal::prove_entry(ledger, *entry, head);
                      if (!proven) return proven.error();
                      return Json{{"entry", *entry},
                                  {"line", proven->line},
                                  {"receipt", journal::to_text(proven->receipt)}};
                    });
}

void call_ledger_consistency(Call&& call) {
  const auto from = number_of(call, "from");
  if (!from) return;
  answer_with_proof(std::move(call),
                    [from](const std::string& ledger,
                           const journal::SignedCheckpoint& head) -> core::Result<Json> {
                      const auto proof = journal::prove_continuation(ledger, *from, head);
                      if (!proof) return proof.error();
                      return Json{{"from", *from},
                                  {"size", head.checkpoint.tree.size},
                                  {"proof", journal::to_text(*proof)}};
                    });
}

}  // namespace nexa::daemon
