#include "worker/gpu_assignment.hpp"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <system_error>

#include "base/os/read_file.hpp"
#include "base/os/run_program.hpp"
#include "base/text/characters.hpp"
#include "base/text/values.hpp"
#include "core/model/gpu_variables.hpp"
#include "core/policy_component.hpp"
#include "formats/hardware/gpu_devices.hpp"
#include "formats/hardware/gpu_driver_files.hpp"

namespace nexa::worker {
namespace {

namespace fs = std::filesystem;
using core::Result;

/// Lists the replica's GPUs, one name in each line.
constexpr const char* gpu_record = "gpus";

struct GpuCard {
  std::string name;      ///< the same for all processes of this machine
  std::string selector;  ///< in the variable that has named it; empty: there is none
  std::string device;    ///< empty if only the driver knows it
};

/// The device of NVIDIA's unified memory appears only when a program asks for it, which no job can.
std::vector<std::string> prepared_gpu_devices() {
  if (::access("/dev/nvidia-uvm", F_OK) != 0) {
    static_cast<void>(base::run_program({.words = {"nvidia-modprobe", "-u", "-c=0"},
                                         .folder = "",
                                         .longest = core::seconds(30)})
                          .has_value());
  }
  return formats::gpu_device_files();
}

/// An index, a tile such as `0.1`, or a UUID. Drivers take `-1` or `NoDevFiles` for no card.
bool selects_card(std::string_view selector) {
  return (!selector.empty() && base::is_digit(selector.front())) || selector.starts_with("GPU-") ||
         selector.starts_with("MIG-");
}

std::vector<GpuCard> cards_to_choose_from(const std::vector<std::string>& devices,
                                          const std::string* selectors) {
  const std::vector<std::string> files = formats::gpu_cards_among(devices);
  std::vector<GpuCard> cards;
  if (selectors == nullptr) {
    for (const std::string& file : files) cards.push_back({fs::path(file).filename(), "", file});
    return cards;
  }
  for (const std::string_view selector : core::split(*selectors, ',')) {
    const auto index = base::parse_integer(selector);
    if (!selects_card(selector) || (index && *index >= std::ssize(files))) continue;
    const std::string name =
        index ? fs::path(files[static_cast<std::size_t>(*index)]).filename().string()
              : std::string(selector);
    cards.push_back({name, std::string(selector), ""});
  }
  return cards;
}

/// Of the job's other replicas that have not failed. Their directories lie beside this one's.
std::set<std::string> cards_of_other_replicas(const protocol::ReplicaTask& task,
                                              const ReplicaFolder& folder) {
  std::set<std::string> names;
  std::error_code error;
  for (fs::directory_iterator at(fs::path(folder.path()).parent_path(), error), end;
       !error && at != end; at.increment(error)) {
    std::error_code ignored;
    if (at->path() == folder.path() ||
        at->path().stem() == std::to_string(task.invocation.replica) ||
        fs::exists(at->path() / "failed.json", ignored))
      continue;
    const std::string text = base::read_file(at->path() / gpu_record, 1 << 20).value_or("");
    for (const std::string_view name : core::split(text, '\n')) names.emplace(name);
  }
  return names;
}

/// An abstract socket needs no directory that all users share, and ends with its process.
Result<base::FileDescriptor> lock_card(const GpuCard& card) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const std::size_t length =
      ("nexapod/gpu/" + card.name).copy(&address.sun_path[1], sizeof address.sun_path - 1);
  base::FileDescriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast): how the interface wants it.
  if (::bind(socket.get(), reinterpret_cast<const sockaddr*>(&address),
             static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + length)) == 0) {
    return socket;
  }
  if (errno == EADDRINUSE) return base::FileDescriptor();
  return base::system_error("reserve", card.name, errno);
}

/// Fewer than the task needs while others are busy.
Result<std::vector<GpuCard>> lock_cards(const std::vector<GpuCard>& cards,
                                        const protocol::ReplicaTask& task,
                                        const ReplicaFolder& folder,
                                        std::vector<base::FileDescriptor>& locks) {
  std::vector<GpuCard> chosen;
  std::size_t unused = 0;
  for (const GpuCard& card : cards) {
    if (chosen.size() == task.limits.gpus) break;
    auto lock = lock_card(card);
    if (!lock) return lock.error();
    // After the lock, since a replica writes its record before it releases its own.
    if (cards_of_other_replicas(task, folder).contains(card.name)) continue;
    ++unused;
    if (!lock->is_open()) continue;
    chosen.push_back(card);
    locks.push_back(std::move(*lock));
  }
  if (unused >= task.limits.gpus) return chosen;
  return core::make_error(
      core::ErrorCode::unsupported,
      fmt::format("the replica needs {} GPU(s) that no other replica of its job has used, and this "
                  "machine has {} of {}",
                  task.limits.gpus, unused, cards.size()),
      "a GPU cannot check itself: add a machine with GPUs, or run the job with one replica");
}

/// Under root a job runs as `nobody`, with the groups of its devices other than root's.
bool can_job_open(const std::string& device) {
  if (::geteuid() != 0) return ::access(device.c_str(), R_OK | W_OK) == 0;
  struct stat status {};
  return ::stat(device.c_str(), &status) == 0 &&
         (status.st_mode & (status.st_gid == 0 ? S_IWOTH : S_IWOTH | S_IWGRP)) != 0;
}

/// Programs such as PyTorch fall back to the CPU if any part of the driver is missing.
Result<void> check_gpus_are_usable(const protocol::ReplicaTask& task, const GpuAssignment& own) {
  const auto unusable = [](const std::string& cause, std::string hint) {
    return core::make_error(core::ErrorCode::unsupported, "the job needs a GPU, but " + cause,
                            std::move(hint));
  };
  std::vector<std::string> needed = formats::gpu_cards_among(own.devices);
  if (needed.empty()) {
    return unusable("this machine has no device file of one",
                    "load the GPU's driver, or remove 'gpus' from the node's description");
  }
  const bool is_nvidia = needed.front().starts_with("/dev/nvidia");
  // Slurm and the machine's owner may close the cards that are not selected.
  if (!own.environment.empty() && std::ranges::any_of(needed, can_job_open)) needed.clear();
  if (is_nvidia) needed.insert(needed.end(), {"/dev/nvidiactl", "/dev/nvidia-uvm"});
  if (!is_nvidia && std::ranges::contains(own.devices, "/dev/kfd")) needed.emplace_back("/dev/kfd");
  for (const std::string& device : needed) {
    if (!std::ranges::contains(own.devices, device))
      return unusable(device + " is missing", "run 'nvidia-modprobe -u -c=0' as root");
    if (!can_job_open(device)) {
      return unusable("it may not open " + device,
                      "add the user to the device's group, usually 'render' or 'video'");
    }
  }
  if (!own.environment.empty() && !selects_card(own.environment.front().second)) {
    return unusable(own.environment.front().first + " selects none on this machine",
                    "unset the variable, or list cards in it");
  }
  if (is_nvidia && !task.container.empty() &&
      !formats::gpu_driver_files().libraries.contains("libcuda.so.1")) {
    return unusable("this machine has no libcuda.so.1 for its container",
                    "install the libraries of NVIDIA's driver");
  }
  return {};
}

}  // namespace

Result<GpuAssignment> assign_gpus(const protocol::ReplicaTask& task, const ReplicaFolder& folder,
                                  const Cancellation& cancellation) {
  GpuAssignment own;
  if (task.limits.gpus == 0) return own;
  own.devices = prepared_gpu_devices();
  for (const char* const name : core::gpu_variables) {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): an executor has one thread.
    if (const char* const value = std::getenv(name)) own.environment.emplace_back(name, value);
  }
  if (task.has_gpus_assigned) {
    if (auto usable = check_gpus_are_usable(task, own); !usable) return usable.error();
    return own;
  }
  if (formats::gpu_cards_among(own.devices).empty())
    return check_gpus_are_usable(task, own).error();
  own.environment.resize(std::min<std::size_t>(own.environment.size(), 1));
  std::string* const selectors = own.environment.empty() ? nullptr : &own.environment[0].second;
  const std::vector<GpuCard> cards = cards_to_choose_from(own.devices, selectors);
  auto chosen = lock_cards(cards, task, folder, own.locks);
  while (chosen && chosen->size() < task.limits.gpus) {
    own.locks.clear();  // or two replicas could wait for each other
    if (cancellation.within(core::Duration{100'000})) {
      return core::make_error(core::ErrorCode::conflict, "interrupted while waiting for a GPU");
    }
    chosen = lock_cards(cards, task, folder, own.locks);
  }
  if (!chosen) return chosen.error();
  // Drivers number only the cards whose devices a program can open.
  if (selectors == nullptr) std::erase_if(own.devices, formats::is_gpu_card);
  std::string names;
  std::string selected;
  for (const GpuCard& card : *chosen) {
    names += card.name + '\n';
    selected += (selected.empty() ? "" : ",") + card.selector;
    if (!card.device.empty()) own.devices.push_back(card.device);
  }
  if (selectors != nullptr) *selectors = selected;
  if (auto usable = check_gpus_are_usable(task, own); !usable) return usable.error();
  if (auto written = write_record(folder.file(gpu_record), names); !written) return written.error();
  return own;
}

}  // namespace nexa::worker
