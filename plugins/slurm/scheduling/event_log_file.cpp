// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/scheduling/event_log_file.hpp"

#include <utility>

#include "core/build_info.hpp"

namespace nexa::slurm::scheduling {

EventLogFile::EventLogFile(const std::string& path, const std::string& policies, Complain complain)
    : complain_(std::move(complain)) {
  formats::RunMeta meta;
  meta.policy = policies;
  meta.platform_name = "slurm";
  meta.version = core::build_version();
  meta.commit = core::build_commit();
  meta.compiler = core::build_compiler();
  core::Result<formats::EventLogWriter> writer = formats::EventLogWriter::create(path, meta);
  if (writer) {
    writer_.emplace(std::move(*writer));
  } else {
    complain_(writer.error().message);
  }
}

EventLogFile::~EventLogFile() {
  if (writer_) check(writer_->commit(true));
}

void EventLogFile::on_event(const scheduler::Event& event) {
  if (writer_) check(writer_->add(event));
}

void EventLogFile::on_step(core::Time now, std::span<const scheduler::Command> commands) {
  if (writer_) check(writer_->add_step(now, commands));
}

void EventLogFile::check(const core::Result<void>& written) {
  if (written) return;
  complain_(written.error().message);
  writer_.reset();
}

}  // namespace nexa::slurm::scheduling
