#include "formats/hardware/host_class.hpp"

#include <hwloc.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "formats/hardware/hwloc_isa.hpp"
#include "formats/hardware/hwloc_topology.hpp"

namespace nexa::formats {
namespace {

std::string as_class_part(std::string text) {
  constexpr std::size_t longest_part = 40;
  text.resize(std::min(text.size(), longest_part));
  for (char& character : text) {
    const auto code = static_cast<unsigned char>(character);
    const bool is_kept = std::isalnum(code) != 0 || character == '.';
    character = is_kept ? static_cast<char>(std::tolower(code)) : '-';
  }
  text.erase(0, text.find_first_not_of("-."));
  return text.empty() ? "unknown" : text;
}

std::string isa_part(const HostTraits& traits) {
  const IsaSummary isa = summarise_isa(traits.architecture, traits.flags);
  if (isa.x86_64_level.value_or(0) != 0) return "x86-64-v" + std::to_string(*isa.x86_64_level);
  std::string part = as_class_part(traits.architecture);
  for (const char* const vectors : {"sve2", "sve", "vsx"}) {
    if (std::binary_search(isa.features.begin(), isa.features.end(), vectors)) {
      return part + '-' + vectors;
    }
  }
  return part;
}

/// Without devices, which take most of the time of a full probe.
void add_processor(HostTraits& traits) {
  hwloc_topology_t raw = nullptr;
  if (hwloc_topology_init(&raw) != 0) return;
  const Topology topology(raw);
  // That component would move this thread to each processor in turn.
  hwloc_topology_set_components(raw, HWLOC_TOPOLOGY_COMPONENTS_FLAG_BLACKLIST, "x86");
  hwloc_topology_set_cache_types_filter(raw, HWLOC_TYPE_FILTER_KEEP_NONE);
  if (hwloc_topology_load(raw) != 0) return;
  const hwloc_obj* const root = hwloc_get_root_obj(raw);
  const hwloc_obj* const package = hwloc_get_next_obj_by_type(raw, HWLOC_OBJ_PACKAGE, nullptr);
  const hwloc_obj& processor = package != nullptr ? *package : *root;
  traits.architecture = info_value(*root, "Architecture");
  traits.vendor = info_value(processor, "CPUVendor");
  if (const std::string part = info_value(processor, "CPUPart"); !part.empty()) {
    traits.vendor = info_value(processor, "CPUImplementer") + '-' + part;
  }
}

HostTraits traits_of_this_machine() {
  HostTraits traits;
  add_processor(traits);
  traits.flags = cpuinfo_flags(read_cpuinfo());
  std::array<char, 64> version{};
  if (::confstr(_CS_GNU_LIBC_VERSION, version.data(), version.size()) > 0) {
    traits.c_library = version.data();
  }
  return traits;
}

}  // namespace

std::string host_class_of(const HostTraits& traits) {
  const std::string vendor = traits.vendor == "GenuineIntel"   ? "intel"
                             : traits.vendor == "AuthenticAMD" ? "amd"
                                                               : as_class_part(traits.vendor);
  return isa_part(traits) + '/' + vendor + '/' + as_class_part(traits.c_library);
}

const std::string& detect_host_class() {
  static const std::string detected = host_class_of(traits_of_this_machine());
  return detected;
}

}  // namespace nexa::formats
