#include "formats/config/behaviour_kinds.hpp"

#include <utility>

#include "base/yaml/table.hpp"
#include "formats/fields/field_helpers.hpp"

namespace nexa::formats {
namespace {

constexpr std::int64_t most_groups = 1'000'000;

/// An entry of one kind: its knobs, and the keys that all entries have.
template <class Knobs>
struct Entry : Knobs {
  std::string kind;
  std::optional<base::Located<std::uint32_t>> share_ppm;
  std::optional<base::Located<std::uint32_t>> count;
  std::uint32_t whitewash_after = 0;
  core::Duration whitewash_rest{};
  bool recognises_controls = false;
};

/// The keys of one kind.
template <class Knobs>
class KindTable {
 public:
  KindTable() : table_("a mapping with a kind of behaviour"), name_(core::name_of(Knobs{})) {
    table_.required("kind", &Entry<Knobs>::kind, one_word(name_), "behaviour of the nodes")
        .optional("share", &Entry<Knobs>::share_ppm, base::located(part_ppm({1, 1'000'000})),
                  "fraction of the group's nodes, rounded to the nearest node; default: all")
        .optional("count", &Entry<Knobs>::count, base::located(number({1, 1'000'000})),
                  "number of the group's nodes; an alternative to 'share'");
    if (core::intent_of(Knobs{}) != core::Intent::hostile) return;
    table_
        .optional("whitewash_after", &Entry<Knobs>::whitewash_after, number({0, largest_count}),
                  "number of strikes after which a node leaves and rejoins under a new identity; "
                  "0: never")
        .optional("whitewash_rest", &Entry<Knobs>::whitewash_rest, time_span(),
                  "time between leaving and rejoining")
        .optional("recognises_controls", &Entry<Knobs>::recognises_controls, base::boolean(),
                  "whether the node recognises control jobs and runs them honestly");
  }

  template <class V>
  KindTable& knob(std::string key, V Knobs::*member, base::Codec<V> codec, std::string doc) {
    table_.optional(std::move(key), inherited<Entry<Knobs>>(member), std::move(codec),
                    std::move(doc));
    return *this;
  }
  template <class V>
  KindTable& knob(std::string key, std::optional<V> Knobs::*member, base::Codec<V> codec,
                  std::string doc) {
    table_.optional(std::move(key), inherited<Entry<Knobs>>(member), std::move(codec),
                    std::move(doc));
    return *this;
  }
  KindTable& check(std::function<void(const base::Cursor&, const Knobs&)> rule) {
    table_.check(
        [rule = std::move(rule)](const base::Cursor& at, Entry<Knobs>& entry) { rule(at, entry); });
    return *this;
  }

  [[nodiscard]] BehaviourKind kind() const {
    return {name_, table_.shape(), [table = table_](const base::Cursor& at, BehaviourEntry& out) {
              Entry<Knobs> entry;
              table.decode(at, entry);
              out.behaviour = static_cast<const Knobs&>(entry);
              out.share_ppm = entry.share_ppm;
              out.count = entry.count;
              out.whitewash_after = entry.whitewash_after;
              out.whitewash_rest = entry.whitewash_rest;
              out.recognises_controls = entry.recognises_controls;
            }};
  }

 private:
  static base::Codec<std::string> one_word(const std::string& word) {
    base::Codec<std::string> codec;
    codec.shape.choices = {word};
    codec.shape.expected = word;
    codec.decode = [](const base::Cursor& at, std::string& out) { out = at.node().text; };
    codec.print = [](const std::string& value) { return value; };
    return codec;
  }

  base::Table<Entry<Knobs>> table_;
  std::string name_;
};

constexpr const char* rate_doc = "fraction of the node's replicas that are affected";

BehaviourKind noisy() {
  return KindTable<core::Noisy>()
      .knob("class_offset", &core::Noisy::class_offset_permille, factor_permille({0, 1'000'000}),
            "standard deviation between host classes, in units of the tolerance")
      .knob("noise", &core::Noisy::noise_permille, factor_permille({0, 1'000'000}),
            "standard deviation within a host class, in units of the tolerance")
      .knob("families", &core::Noisy::families_ppm, part_ppm(),
            "fraction of job families whose results are affected")
      .kind();
}
BehaviourKind lazy() {
  return KindTable<core::Lazy>()
      .knob("rate", &core::Lazy::rate_ppm, part_ppm(), rate_doc)
      .knob("forges_header", &core::Lazy::forges_header, base::boolean(),
            "whether the node forges the reused output's header to match the new job")
      .kind();
}
BehaviourKind guesser() {
  return KindTable<core::Guesser>()
      .knob("rate", &core::Guesser::rate_ppm, part_ppm(), rate_doc)
      .knob("plausible_answers", &core::Guesser::plausible_answers, number({1, largest_count}),
            "number of wrong results that the node chooses from")
      .kind();
}
BehaviourKind copier() {
  return KindTable<core::Copier>()
      .knob("rate", &core::Copier::rate_ppm, part_ppm(), rate_doc)
      .knob("wait", &core::Copier::wait, time_span(),
            "delay of the copied result relative to a computed one")
      .knob("searchable_bits", &core::Copier::searchable_bits, number({0, 256}),
            "maximum entropy of a result, in bits, for which the node can reverse an unsalted hash")
      .kind();
}
BehaviourKind saboteur() {
  return KindTable<core::Saboteur>()
      .knob("rate", &core::Saboteur::rate_ppm, part_ppm(), rate_doc)
      .kind();
}
BehaviourKind targeted() {
  return KindTable<core::Targeted>()
      .knob("rate", &core::Targeted::rate_ppm, part_ppm(),
            "fraction of the node's replicas of target jobs that are affected")
      .knob("jobs", &core::Targeted::jobs_ppm, part_ppm(), "fraction of jobs that are targets")
      .knob("min_value", &core::Targeted::min_value,
            base::credits({core::Credits{}, core::Credits::whole(1'000'000'000)}),
            "minimum credits that a job must pay to be a target")
      .knob("job_class", &core::Targeted::job_class, number({0, largest_count}),
            "restricts the behaviour to jobs of this class")
      .kind();
}
BehaviourKind biased() {
  return KindTable<core::Biased>()
      .knob("bias", &core::Biased::bias_permille, factor_permille({0, 1000}),
            "systematic bias of all numbers, in units of the tolerance")
      .kind();
}
BehaviourKind colluder() {
  return KindTable<core::Colluder>()
      .knob("group", &core::Colluder::group, number({1, most_groups}),
            "collusion group; its nodes return the same wrong results")
      .knob("jobs", &core::Colluder::jobs_ppm, part_ppm(),
            "fraction of jobs that the group falsifies")
      .kind();
}
BehaviourKind sleeper() {
  return KindTable<core::Sleeper>()
      .knob("build", &core::Sleeper::build, number({0, largest_count}),
            "number of consecutive valid results before the node starts to cheat")
      .knob("betrayals", &core::Sleeper::betrayals, number({0, largest_count}),
            "number of wrong results before the node rebuilds trust; 0: until it is caught")
      .knob("rate", &core::Sleeper::rate_ppm, part_ppm(),
            "fraction of the node's replicas that are affected while it cheats")
      .knob("group", &core::Sleeper::group, number({0, most_groups}),
            "collusion group; its nodes return the same wrong results; 0: no group")
      .knob("counts_unchecked", &core::Sleeper::counts_unchecked, base::boolean(),
            "whether results that were never compared count towards 'build'")
      .kind();
}
BehaviourKind sdc() {
  return KindTable<core::SilentCorruption>()
      .knob("min_rate", &core::SilentCorruption::min_rate_ppm, part_ppm({1, 1'000'000}),
            "minimum fraction of its replicas that a node corrupts")
      .knob("max_rate", &core::SilentCorruption::max_rate_ppm, part_ppm({1, 1'000'000}),
            "maximum fraction; each node's rate is sampled log-uniformly between the two")
      .knob("repeatable", &core::SilentCorruption::repeatable_ppm, part_ppm(),
            "fraction of nodes whose defect depends on the data rather than on temperature")
      .check([](const base::Cursor& at, const core::SilentCorruption& knobs) {
        if (knobs.min_rate_ppm > knobs.max_rate_ppm) at.error("min_rate is greater than max_rate");
      })
      .kind();
}
BehaviourKind class_defect() {
  return KindTable<core::ClassDefect>()
      .knob("defect", &core::ClassDefect::defect, number({1, most_groups}),
            "defect ID; nodes with the same ID have the same defect")
      .knob("jobs", &core::ClassDefect::jobs_ppm, part_ppm(),
            "fraction of jobs that trigger the defect")
      .knob("job_class", &core::ClassDefect::job_class, number({0, largest_count}),
            "restricts the behaviour to jobs of this class")
      .kind();
}
BehaviourKind flaky() {
  return KindTable<core::Flaky>()
      .knob("mtbf", &core::Flaky::mtbf, time_span(core::seconds(1)),
            "mean time between crashes while the node is computing")
      .kind();
}
BehaviourKind straggler() {
  return KindTable<core::Straggler>()
      .knob("rate", &core::Straggler::rate_ppm, part_ppm(), rate_doc)
      .knob("slowdown", &core::Straggler::slowdown_permille, factor_permille({1000, 1'000'000'000}),
            "factor by which run times are multiplied")
      .kind();
}
BehaviourKind hoarder() {
  return KindTable<core::Hoarder>()
      .knob("rate", &core::Hoarder::rate_ppm, part_ppm(), rate_doc)
      .kind();
}
BehaviourKind time_forger() {
  return KindTable<core::TimeForger>()
      .knob("skew", &core::TimeForger::skew, time_span(),
            "offset of the node's clock, ahead or behind")
      .knob("backwards", &core::TimeForger::backwards_ppm, part_ppm(),
            "fraction of the node's replicas whose reported end precedes their start")
      .kind();
}
BehaviourKind replayer() {
  return KindTable<core::Replayer>()
      .knob("rate", &core::Replayer::rate_ppm, part_ppm(),
            "fraction of the node's replicas for which it replays an earlier attestation")
      .knob("resends", &core::Replayer::resends, number({0, 1000}),
            "number of times that the node resends each attestation")
      .kind();
}
BehaviourKind signature_forger() {
  return KindTable<core::SignatureForger>()
      .knob("rate", &core::SignatureForger::rate_ppm, part_ppm(), rate_doc)
      .kind();
}
BehaviourKind overclaimer() {
  return KindTable<core::Overclaimer>()
      .knob("claim", &core::Overclaimer::claim_permille, factor_permille({0, 1'000'000}),
            "reported usage as a multiple of the actual usage")
      .kind();
}
BehaviourKind cherry_picker() {
  return KindTable<core::CherryPicker>()
      .knob("longest", &core::CherryPicker::longest, time_span(),
            "the node aborts jobs whose time limit is longer than this")
      .kind();
}
BehaviourKind stolen_key() {
  return KindTable<core::StolenKey>()
      .knob("stolen_at", &core::StolenKey::stolen_at, time_span(),
            "time of the key theft, from the start of the simulation")
      .knob("revoked_after", &core::StolenKey::revoked_after, time_span(),
            "time from the theft to the revocation of the key")
      .knob("rate", &core::StolenKey::rate_ppm, part_ppm(),
            "fraction of the node's replicas that are affected after the theft")
      .kind();
}
BehaviourKind wrong_shape() {
  return KindTable<core::WrongShape>()
      .knob("rate", &core::WrongShape::rate_ppm, part_ppm(), rate_doc)
      .kind();
}
BehaviourKind checker_exploit() {
  return KindTable<core::CheckerExploit>()
      .knob("rate", &core::CheckerExploit::rate_ppm, part_ppm(), rate_doc)
      .kind();
}
BehaviourKind opportunist() {
  return KindTable<core::Opportunist>()
      .knob("rate", &core::Opportunist::rate_ppm, part_ppm(),
            "fraction of the node's replicas that are affected while cheating is profitable")
      .kind();
}

}  // namespace

const std::vector<BehaviourKind>& behaviour_kinds() {
  static const std::vector<BehaviourKind> kinds{noisy(),
                                                lazy(),
                                                guesser(),
                                                copier(),
                                                saboteur(),
                                                targeted(),
                                                biased(),
                                                colluder(),
                                                sleeper(),
                                                sdc(),
                                                class_defect(),
                                                flaky(),
                                                straggler(),
                                                hoarder(),
                                                time_forger(),
                                                replayer(),
                                                signature_forger(),
                                                overclaimer(),
                                                cherry_picker(),
                                                stolen_key(),
                                                wrong_shape(),
                                                checker_exploit(),
                                                opportunist()};
  return kinds;
}

}  // namespace nexa::formats
