#pragma once

#include <optional>
#include <string>

#include "cli/doctor/doctor_slurm_conf.hpp"
#include "core/result.hpp"

namespace nexa::cli {

/// Where `nexa doctor` looks. What is empty is found out.
struct DoctorPlaces {
  std::string node;      ///< the name that Slurm has for this machine
  std::string settings;  ///< of the node, which say how it reaches nexad
  std::string cluster = "/etc/nexapod/cluster.yaml";  ///< what the nexad of this machine reads
  std::string socket;                                 ///< where that one listens
};

/// What this machine is.
struct Machine {
  DoctorPlaces places;             ///< with all that was empty
  std::optional<SlurmConf> slurm;  ///< none: it is in no Slurm cluster
  std::optional<SpankLine> spank;  ///< loads `spank_nexapod.so`
  bool is_controller = false;      ///< slurmctld runs here, or may
  bool is_node = false;            ///< slurmd runs here, or was meant to
  bool has_nexad = false;          ///< or was meant to
};

/// Errors: those of `read_slurm_conf`.
core::Result<Machine> look_around(DoctorPlaces places);

/// Who besides root can change what is found at a path; empty if nobody can, or nothing is there.
std::string foreign_power_over(const std::string& path);

}  // namespace nexa::cli
