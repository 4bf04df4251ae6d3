#include "cli/doctor/doctor_plugin.hpp"

#include <fmt/format.h>
#include <linux/elf.h>

#include <cstring>
#include <filesystem>
#include <optional>
#include <string_view>
#include <system_error>

#include "base/os/read_file.hpp"

namespace nexa::cli {
namespace {

constexpr std::size_t most_plugin_bytes = std::size_t{256} << 20;
constexpr std::string_view version_symbol{"plugin_version\0", 15};

/// What stands at a place of the file; nothing behind its end.
template <class T>
std::optional<T> part_at(std::string_view file, std::uint64_t offset) {
  if (offset > file.size() || file.size() - offset < sizeof(T)) return std::nullopt;
  T part{};
  std::memcpy(&part, file.data() + offset, sizeof(T));
  return part;
}

std::optional<Elf64_Shdr> section_of(std::string_view file, const Elf64_Ehdr& header,
                                     std::uint32_t number) {
  if (number >= header.e_shnum) return std::nullopt;
  return part_at<Elf64_Shdr>(file, header.e_shoff + number * sizeof(Elf64_Shdr));
}

/// The value of the symbol, if this section has it.
std::optional<std::uint32_t> version_in(std::string_view file, const Elf64_Ehdr& header,
                                        const Elf64_Shdr& symbols) {
  const auto names = section_of(file, header, symbols.sh_link);
  if (!names) return std::nullopt;
  for (std::uint64_t at = 0; at < symbols.sh_size; at += sizeof(Elf64_Sym)) {
    const auto symbol = part_at<Elf64_Sym>(file, symbols.sh_offset + at);
    if (!symbol) return std::nullopt;
    const std::uint64_t name = names->sh_offset + symbol->st_name;
    if (name > file.size() || !file.substr(name).starts_with(version_symbol)) continue;
    const auto holder = section_of(file, header, symbol->st_shndx);
    if (!holder) return std::nullopt;
    return part_at<std::uint32_t>(file, holder->sh_offset + (symbol->st_value - holder->sh_addr));
  }
  return std::nullopt;
}

}  // namespace

core::Result<std::uint32_t> plugin_version(const std::string& plugin) {
  const auto file = base::read_file(plugin, most_plugin_bytes);
  if (!file) return file.error();
  const auto header = part_at<Elf64_Ehdr>(*file, 0);
  if (header && std::memcmp(header->e_ident, ELFMAG, SELFMAG) == 0 &&
      header->e_ident[EI_CLASS] == ELFCLASS64) {
    for (std::uint32_t number = 0; number < header->e_shnum; ++number) {
      const auto section = section_of(*file, *header, number);
      if (!section || section->sh_type != SHT_DYNSYM) continue;
      if (const auto version = version_in(*file, *header, *section)) return *version;
    }
  }
  return core::make_error(core::ErrorCode::corrupt, "'" + plugin + "' is not a Slurm plugin",
                          "reinstall it");
}

std::string slurm_version_text(std::uint32_t version) {
  return fmt::format("{}.{:02}.{}", version >> 16, version >> 8 & 0xFF, version & 0xFF);
}

std::string installation_prefix() {
  std::error_code ignored;
  const auto folder = std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path();
  return folder.filename() == "bin" ? folder.parent_path().string() : "/usr";
}

std::string slurm_plugins_home() {
  return installation_prefix() + "/lib/nexapod/slurm";
}

std::string plugstack_line(const std::string& settings) {
  return fmt::format("optional {}/spank_nexapod.so config={} program={}/bin/nexad",
                     slurm_plugins_home(), settings, installation_prefix());
}

}  // namespace nexa::cli
