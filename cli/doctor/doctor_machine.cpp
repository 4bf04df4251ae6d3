#include "cli/doctor/doctor_machine.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/os/read_file.hpp"
#include "cli/common/daemon_link.hpp"

namespace nexa::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t longest_program_name = 64;

bool is_there(const std::string& path) {
  return ::access(path.c_str(), F_OK) == 0;
}

std::string short_host_name() {
  std::array<char, 256> name{};
  ::gethostname(name.data(), name.size() - 1);
  const std::string whole = name.data();
  return whole.substr(0, whole.find('.'));
}

/// Whether a program of that name runs on this machine.
bool is_running(const std::string& name) {
  std::error_code error;
  fs::directory_iterator at("/proc", error);
  for (; !error && at != fs::directory_iterator(); at.increment(error)) {
    const auto found = base::read_file(at->path().string() + "/comm", longest_program_name);
    if (found && *found == name + '\n') return true;
  }
  return false;
}

/// Whether a list such as `head(10.0.0.1),spare` names the host.
bool names_host(const std::string& list, const std::string& host) {
  const std::vector<std::string> hosts = items_of(list, ',');
  return std::any_of(hosts.begin(), hosts.end(), [&host](const std::string& item) {
    return item.substr(0, item.find_first_of(".(")) == host;
  });
}

}  // namespace

core::Result<Machine> look_around(DoctorPlaces places) {
  Machine machine;
  const std::string host = short_host_name();
  auto slurm = read_slurm_conf();
  if (!slurm) return slurm.error();
  machine.slurm = std::move(*slurm);
  if (machine.slurm) machine.spank = find_spank_line(*machine.slurm, "spank_nexapod.so");
  if (places.node.empty()) places.node = host;
  if (places.settings.empty()) {
    places.settings = "/etc/nexapod/node.yaml";
    if (machine.spank) places.settings = machine.spank->argument("config", places.settings);
  }
  places.socket = socket_path(places.socket);
  if (machine.slurm) {
    machine.is_controller = names_host(machine.slurm->value("slurmctldhost"), host) ||
                            names_host(machine.slurm->value("controlmachine"), host);
    machine.is_node = is_there(places.settings) || is_running("slurmd");
  }
  machine.has_nexad = is_there(places.cluster) || is_there(places.socket);
  machine.places = std::move(places);
  return machine;
}

std::string foreign_power_over(const std::string& path) {
  std::error_code missing;
  fs::path at = fs::canonical(path, missing);
  for (; !missing && !at.empty(); at = at.parent_path()) {
    struct stat about {};
    if (::stat(at.c_str(), &about) != 0) break;
    if (about.st_uid != 0) {
      return at.string() + " is owned by UID " + std::to_string(about.st_uid);
    }
    // In a folder such as /tmp nobody can take away what belongs to root.
    const bool is_shared = S_ISDIR(about.st_mode) && (about.st_mode & S_ISVTX) != 0;
    if ((about.st_mode & (S_IWGRP | S_IWOTH)) != 0 && !is_shared) {
      return "non-root users can write to " + at.string();
    }
    if (at == at.root_path()) break;
  }
  return "";
}

}  // namespace nexa::cli
