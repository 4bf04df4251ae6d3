// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "formats/results/event_log.hpp"
#include "scheduler/recorder.hpp"

namespace nexa::slurm::scheduling {

/// Writes what the engine is told and decides, so that `nexa replay` can repeat it. After an error
/// it writes nothing more, and says so once.
class EventLogFile final : public scheduler::Recorder {
 public:
  using Complain = std::function<void(const std::string&)>;

  /// The file gets its name when this is destroyed; until then that ends in `.partial`.
  EventLogFile(const std::string& path, const std::string& policies, Complain complain);
  ~EventLogFile() override;

  void on_event(const scheduler::Event& event) override;
  void on_step(core::Time now, std::span<const scheduler::Command> commands) override;

 private:
  void check(const core::Result<void>& written);

  Complain complain_;
  std::optional<formats::EventLogWriter> writer_;
};

}  // namespace nexa::slurm::scheduling
