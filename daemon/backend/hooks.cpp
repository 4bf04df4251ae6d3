#include "daemon/backend/hooks.hpp"

#include <signal.h>
#include <spdlog/spdlog.h>

#include <utility>

namespace nexa::daemon {

void Hooks::start(const std::vector<std::string>& words, core::Time now) {
  auto process = base::Subprocess::spawn({.arguments = words});
  if (!process) return spdlog::error("cannot run the notify program: {}", process.error().message);
  running_.push_back({std::move(*process), words.front(), now + core::seconds(60)});
}

void Hooks::collect(core::Time now) {
  std::erase_if(running_, [now](const Running& hook) {
    const auto status = hook.process.try_wait();
    if (!status && now > hook.deadline) ::kill(-hook.process.number(), SIGKILL);
    if (status.value_or(0) != 0) spdlog::warn("{} ended with status {}", hook.program, *status);
    return status.has_value();
  });
}

}  // namespace nexa::daemon
