#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "verify/attest/assurance.hpp"
#include "verify/attest/check_parts.hpp"
#include "verify/attest/evidence_files.hpp"
#include "verify/attest/excused_files.hpp"

namespace nexa::verify {
namespace {

class VerdictCheck {
 public:
  VerdictCheck(const BundleDemands& demands, BundleReport& report)
      : demands_(demands),
        report_(report),
        line_(report.verdict->line),
        verdict_(report.verdict->verdict) {}

  void run() {
    const CheckedAttestation* canonical = find(verdict_.canonical);
    if (canonical == nullptr) {
      fail("verdict", missing(verdict_.canonical, "canonical"), "");
    } else if (!have_equal_outputs(canonical->attestation.outputs, verdict_.outputs)) {
      fail("verdict",
           "the verdict's files do not match the canonical result " + to_text(verdict_.canonical),
           "the replica is attested on line " + std::to_string(canonical->line));
    }
    for (const Invocation& each : verdict_.valid) check_valid(each);
    for (const Invocation& each : verdict_.invalid) check_invalid(each);
    report_.quorum = static_cast<std::uint32_t>(agreeing_keys_.size());
    check_quorum();
    note_what_is_not_checked();
  }

 private:
  void fail(const char* check, std::string message, std::string hint) {
    report_.failures.push_back(
        {.check = check, .line = line_, .message = std::move(message), .hint = std::move(hint)});
  }

  [[nodiscard]] const CheckedAttestation* find(const Invocation& invocation) const {
    const auto found = std::find_if(
        report_.attestations.begin(), report_.attestations.end(),
        [&](const CheckedAttestation& each) { return each.attestation.invocation == invocation; });
    return found == report_.attestations.end() ? nullptr : &*found;
  }

  static std::string missing(const Invocation& invocation, const char* as) {
    return to_text(invocation) + " is marked " + as +
           ", but has no valid attestation in the bundle";
  }

  static bool is_exact(const CheckedAttestation& each) {
    return each.attestation.binding && each.attestation.binding->comparator == "exact";
  }

  /// The standard output of such a replica counts too.
  static bool is_native(const CheckedAttestation& each) {
    return each.attestation.build_type.ends_with("/native-job/v1");
  }

  [[nodiscard]] bool is_excused(const CheckedAttestation& each) const {
    std::set<std::string> names = differing_files(each.attestation.outputs, verdict_.outputs);
    names.erase("stdout.txt");
    for (const UnverifiedPart& part : verdict_.unverified) {
      if (part == excused_file(part.path)) names.erase(part.path);
    }
    return is_native(each) && names.empty();
  }

  static bool is_in(const std::vector<Invocation>& list, const Invocation& invocation) {
    return std::find(list.begin(), list.end(), invocation) != list.end();
  }

  void check_valid(const Invocation& invocation) {
    const CheckedAttestation* each = find(invocation);
    if (each == nullptr) {
      // The missing canonical one was told before.
      if (invocation != verdict_.canonical) fail("verdict", missing(invocation, "valid"), "");
      return;
    }
    const bool equal = have_equal_outputs(each->attestation.outputs, verdict_.outputs);
    if (is_exact(*each) && !equal && !is_excused(*each)) {
      fail("verdict",
           to_text(invocation) + " is marked valid, but its files differ from the verdict's",
           "the replica is attested on line " + std::to_string(each->line) +
               ", and the comparator is 'exact'");
      return;
    }
    if (!equal) differing_.push_back(to_text(invocation));
    const bool is_new_key = agreeing_keys_.insert(each->key).second;
    const bool is_new_node = agreeing_nodes_.insert(each->attestation.node).second;
    if (!is_new_key || !is_new_node) {
      fail("quorum",
           "a node is counted twice: '" + each->attestation.node + "' for " + to_text(invocation),
           "results from the same node cannot confirm each other");
    }
  }

  void check_invalid(const Invocation& invocation) {
    const CheckedAttestation* each = find(invocation);
    if (each == nullptr) {
      report_.notes.push_back(to_text(invocation) + " is marked invalid and is not in the bundle");
    } else if (is_exact(*each) && !is_native(*each) &&
               have_equal_outputs(each->attestation.outputs, verdict_.outputs)) {
      fail("verdict",
           to_text(invocation) + " is marked invalid, but its files match the canonical result",
           "the replica is attested on line " + std::to_string(each->line));
    }
  }

  void check_quorum() {
    std::optional<Quorum> claimed;
    for (const std::string& property : verdict_.properties) {
      const std::optional<Quorum> quorum = parse_quorum_property(property);
      if (!quorum) continue;
      if (claimed) return fail("quorum", "the verdict specifies two quorums", "");
      claimed = quorum;
    }
    if (!claimed) {
      return fail("quorum", "the verdict does not specify a quorum",
                  "expected a property such as NEXA_QUORUM_2OF3");
    }
    const std::string behind = std::to_string(report_.quorum) +
                               (report_.quorum == 1 ? " node confirms" : " nodes confirm") +
                               " the result";
    if (claimed->agreeing == 0 || claimed->agreeing > claimed->of ||
        claimed->of < verdict_.valid.size() + verdict_.invalid.size()) {
      fail("quorum",
           "a quorum of " + std::to_string(claimed->agreeing) + " of " +
               std::to_string(claimed->of) + " is inconsistent with " +
               std::to_string(verdict_.valid.size()) + " valid and " +
               std::to_string(verdict_.invalid.size()) + " invalid results",
           "");
    } else if (report_.quorum < claimed->agreeing) {
      fail(
          "quorum",
          "the verdict claims a quorum of " + std::to_string(claimed->agreeing) + ", but " + behind,
          "");
    }
    if (report_.quorum < demands_.least_quorum) {
      fail("quorum",
           behind + ", but the required quorum is " + std::to_string(demands_.least_quorum), "");
    }
  }

  void note_what_is_not_checked() {
    for (const std::string& property : verdict_.properties) {
      if (parse_quorum_property(property) || property.starts_with(assurance_prefix) ||
          property.starts_with(evidence_prefix))
        continue;
      report_.notes.push_back(property + " is asserted by the verifier and was not checked");
    }
    for (const CheckedAttestation& each : report_.attestations) {
      const Invocation& invocation = each.attestation.invocation;
      if (is_in(verdict_.valid, invocation) || is_in(verdict_.invalid, invocation)) continue;
      report_.notes.push_back("the verdict does not cover " + to_text(invocation) + " on line " +
                              std::to_string(each.line));
    }
    for (const std::string& invocation : differing_) {
      report_.notes.push_back("the files of " + invocation +
                              " differ from the canonical result; their agreement is asserted by "
                              "the verifier and was not checked");
    }
  }

  const BundleDemands& demands_;
  BundleReport& report_;
  int line_;
  const JobVerdict& verdict_;
  std::set<base::PublicKey> agreeing_keys_;
  std::set<std::string> agreeing_nodes_;
  std::vector<std::string> differing_;
};

}  // namespace

bool have_equal_outputs(std::vector<OutputFile> a, std::vector<OutputFile> b) {
  std::sort(a.begin(), a.end());
  std::sort(b.begin(), b.end());
  return a == b;
}

void check_verdict(const BundleDemands& demands, BundleReport& report) {
  if (report.verdict) {
    VerdictCheck(demands, report).run();
  } else if (demands.verdict) {
    report.failures.push_back({.check = "verdict",
                               .line = 0,
                               .message = "no verdict is signed by a known verifier",
                               .hint = "the results are not verified yet"});
  }
}

}  // namespace nexa::verify
