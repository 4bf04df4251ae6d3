#pragma once

#include <vector>

#include "core/result.hpp"
#include "core/site.hpp"
#include "io/os/text_source.hpp"
#include "io/slurm/slurm_conf.hpp"

namespace nexa::io {

/// Reads the output of `scontrol show reservation`, with or without `--oneliner`. Times are on the
/// clock of the file, and nodes are positions in `conf.nodes`. Flags that are ignored are added to
/// `conf.not_modelled`. Errors: `corrupt`, with the line.
core::Result<std::vector<core::SiteReservation>> read_reservations(TextSource text,
                                                                   SlurmConf& conf);

}  // namespace nexa::io
