// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/spank_program.hpp"

#include <fcntl.h>
#include <grp.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <string_view>

#include "base/os/portable.hpp"
#include "core/model/gpu_variables.hpp"
#include "isolation/native/view.hpp"

namespace nexa::slurm {
namespace {

using core::ErrorCode;
using core::make_error;
using core::Result;

/// What somebody other than root could do to a file or folder; empty if nothing.
std::string foreign_power(const std::string& path, const struct stat& about) {
  if (about.st_uid != 0) return path + " is owned by UID " + std::to_string(about.st_uid);
  // In a folder such as /tmp nobody can take away what belongs to root.
  const bool is_shared = S_ISDIR(about.st_mode) && (about.st_mode & S_ISVTX) != 0;
  if ((about.st_mode & (S_IWGRP | S_IWOTH)) == 0 || is_shared) return {};
  return "users other than root can write to " + path;
}

[[noreturn]] void end_unrun(const char* what, const char* program) {
  ::dprintf(STDERR_FILENO, "cannot %s %s: %s\n", what, program, std::strerror(errno));
  ::_exit(not_run_status);
}

void reset_signals(int ignored) {
  for (int signal = 1; signal < NSIG; ++signal)
    std::signal(signal, signal == ignored ? SIG_IGN : SIG_DFL);
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

}  // namespace

Result<SpankSettings> parse_spank_settings(std::span<const char* const> words) {
  SpankSettings settings;
  for (const std::string_view word : words) {
    const std::size_t equals = std::min(word.find('='), word.size());
    const std::string_view name = word.substr(0, equals);
    const std::string_view value = word.substr(std::min(equals + 1, word.size()));
    if (name == "program" && value.starts_with('/')) {
      settings.program = value;
    } else if (name == "config" && value.starts_with('/')) {
      settings.config = value;
    } else if (word == "options=on" || word == "options=off") {
      settings.has_options = word == "options=on";
    } else {
      return make_error(
          ErrorCode::invalid_argument,
          "invalid argument '" + std::string(word) + "' for spank_nexapod.so in plugstack.conf",
          "valid arguments are program=/PATH, config=/PATH and options=on");
    }
  }
  return settings;
}

Result<std::string> place_of_root(const std::string& path) {
  const std::unique_ptr<char, decltype(&std::free)> found(::realpath(path.c_str(), nullptr),
                                                          &std::free);
  if (!found) {
    return make_error(ErrorCode::not_found, "cannot find " + path + ": " + std::strerror(errno));
  }
  const std::string place = found.get();
  for (std::size_t end = 0; end != std::string::npos;) {
    end = place.find('/', end + 1);
    const std::string above = place.substr(0, end);
    struct stat about {};
    if (::lstat(above.c_str(), &about) != 0) {
      return make_error(ErrorCode::not_found, "cannot find " + above + ": " + std::strerror(errno));
    }
    if (std::string power = foreign_power(above, about); !power.empty()) {
      return make_error(ErrorCode::refused, std::move(power),
                        "root uses " + path + ", so it must be writable only by root");
    }
  }
  return place;
}

std::vector<std::string> gpu_variables_of(const char* const* environment) {
  std::vector<std::string> found;
  for (; environment != nullptr && *environment != nullptr; ++environment) {
    const std::string_view variable = *environment;
    const std::string_view name = variable.substr(0, variable.find('='));
    const auto& names = core::gpu_variables;
    if (std::find(names.begin(), names.end(), name) != names.end()) found.emplace_back(variable);
  }
  return found;
}

void become_program(std::vector<std::string> command, int output,
                    const char* const* step_environment, std::vector<std::string> variables) {
  const char* const program = command.front().c_str();
  ::dup2(output, STDOUT_FILENO);
  ::dup2(output, STDERR_FILENO);
  const int nothing = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  if (nothing < 0 || ::dup2(nothing, STDIN_FILENO) < 0) end_unrun("open /dev/null for", program);
  if (::setgroups(0, nullptr) != 0 || ::setresgid(0, 0, 0) != 0 || ::setresuid(0, 0, 0) != 0) {
    end_unrun("become root for", program);
  }
  if (::chdir("/") != 0) end_unrun("enter / for", program);
  ::umask(S_IRWXG | S_IRWXO);
  for (std::string& variable : gpu_variables_of(step_environment))
    variables.push_back(std::move(variable));
  for (auto* one = step_environment; one != nullptr && *one != nullptr; ++one) {
    variables.push_back(std::string(isolation::native::step_prefix) + *one);
  }
  variables.insert(variables.end(), {"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LANG=C.UTF-8"});
  std::vector<char*> environment;
  for (std::string& variable : variables) environment.push_back(variable.data());
  environment.push_back(nullptr);
  replace_task(std::move(command), environment.data());
}

void replace_task(std::vector<std::string> command, char* const* environment, int ignored_signal) {
  std::vector<char*> arguments;
  for (std::string& word : command) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  base::close_from(STDERR_FILENO + 1);
  reset_signals(ignored_signal);
  ::execve(arguments.front(), arguments.data(), environment);
  end_unrun("run", arguments.front());
}

Ended run_briefly(std::vector<std::string> command, std::vector<std::string> variables,
                  unsigned seconds) {
  const int output = ::memfd_create("nexapod", MFD_CLOEXEC);
  if (output < 0) return {};
  const pid_t child = ::fork();
  if (child == 0) {
    ::dup2(output, STDOUT_FILENO);
    ::dup2(output, STDERR_FILENO);
    for (std::string& variable : variables) ::putenv(variable.data());
    ::alarm(seconds);
    replace_task(std::move(command), environ);
  }
  Ended ended;
  int status = 0;
  if (child > 0 && ::waitpid(child, &status, 0) == child && WIFEXITED(status)) {
    ended = {WEXITSTATUS(status), last_lines(output)};
  }
  ::close(output);
  return ended;
}

std::vector<std::string> last_lines(int file) {
  constexpr off_t most = 4096;
  struct stat about {};
  if (::fstat(file, &about) != 0) return {};
  const off_t begin = std::max<off_t>(about.st_size - most, 0);
  std::string text(static_cast<std::size_t>(about.st_size - begin), '\0');
  const ssize_t got = ::pread(file, text.data(), text.size(), begin);
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  std::vector<std::string> lines;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    std::string line = text.substr(at, end - at);
    std::replace(line.begin(), line.end(), '\t', ' ');
    const auto is_control = [](char c) { return static_cast<unsigned char>(c) < ' ' || c == 127; };
    std::replace_if(line.begin(), line.end(), is_control, '?');
    if (!line.empty()) lines.push_back(std::move(line));
    at = end + 1;
  }
  return lines;
}

}  // namespace nexa::slurm
