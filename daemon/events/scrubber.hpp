#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/os/workers.hpp"
#include "daemon/events/event_sink.hpp"
#include "daemon/store/damage_log.hpp"

namespace nexa::daemon {

/// Finds damage before a reader does: it verifies all stored files in a slow pass, and at once
/// those that a reader suspects. It repairs what has another copy, and records the rest in
/// `DamageLog`.
///
/// Files change while it reads them, so only what two successive looks find counts as damage.
class Scrubber {
 public:
  static constexpr core::Duration first_pass_after = core::seconds(10);
  static constexpr core::Duration between_passes = core::seconds(std::int64_t{7} * 86'400);
  /// Until the next look at a damaged part, which an administrator may have restored.
  static constexpr core::Duration between_looks = core::seconds(60);
  static constexpr core::Duration wait_for_readers = core::seconds(2);
  /// A pass rests so many times as long as it works.
  static constexpr int rest_per_work = 9;

  /// `workers` is the packer's thread, since both write packs. It must end before this does.
  Scrubber(EventSink& events, base::Workers& workers, std::function<void()> rebuild_lists)
      : events_(events),
        workers_(workers),
        rebuild_lists_(std::move(rebuild_lists)),
        next_step_(events.now() + first_pass_after) {}

  void advance();
  [[nodiscard]] std::optional<core::Duration> until_next_event() const;

 private:
  struct Step;

  [[nodiscard]] std::optional<core::Time> next_event() const;
  [[nodiscard]] std::optional<StoredPart> part_after(StoredPart part) const;
  [[nodiscard]] std::vector<StoredPart> take_urgent_parts();
  [[nodiscard]] std::vector<StoredPart> take_parts_of_pass();
  [[nodiscard]] Step prepare(StoredPart part, bool is_urgent);
  void prepare_job(Step& step, bool is_urgent);
  void conclude(Step& step);
  /// Whether it has.
  bool repair(StoredPart part, std::vector<core::Error>& damage);

  EventSink& events_;
  base::Workers& workers_;
  std::function<void()> rebuild_lists_;
  bool is_busy_ = false;
  std::optional<StoredPart> next_of_pass_ = StoredPart{};  ///< none: the pass has ended
  core::Time next_step_;
  core::Time next_look_{};
  std::set<StoredPart> urgent_;
  std::set<StoredPart> unconfirmed_;
  std::set<StoredPart> in_use_;  ///< suspects that become urgent at `readers_done_`
  core::Time readers_done_ = core::never;
};

}  // namespace nexa::daemon
