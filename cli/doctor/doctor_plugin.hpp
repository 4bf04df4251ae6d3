#pragma once

#include <cstdint>
#include <string>

#include "core/result.hpp"

namespace nexa::cli {

/// The version of Slurm that a plugin was built for, as `SLURM_VERSION_NUMBER` has it. The file is
/// only read: a plugin that is loaded looks for the program that it was made for. Errors: those of
/// `base::read_file`; `corrupt` for what is no plugin of this machine's kind.
core::Result<std::uint32_t> plugin_version(const std::string& plugin);

/// `22.05.8`.
std::string slurm_version_text(std::uint32_t version);

/// Below which nexapod is installed, such as `/usr`: the folder above `bin`, where this program is.
/// `/usr` too for one that was not installed.
std::string installation_prefix();
/// The folder of nexapod's plugins for Slurm.
std::string slurm_plugins_home();

/// The line of plugstack.conf that lets a node run replicas. `settings` is the path of the node's.
std::string plugstack_line(const std::string& settings);

}  // namespace nexa::cli
