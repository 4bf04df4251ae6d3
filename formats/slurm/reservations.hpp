#pragma once

#include <vector>

#include "base/os/text_source.hpp"
#include "core/model/site.hpp"
#include "core/result.hpp"
#include "formats/slurm/slurm_conf.hpp"

namespace nexa::formats {

/// Reads the output of `scontrol show reservation`, with or without `--oneliner`. Times are on the
/// clock of the file, and nodes are positions in `conf.nodes`. Flags that are ignored are added to
/// `conf.not_modelled`. Errors: `corrupt`, with the line.
core::Result<std::vector<core::SiteReservation>> read_reservations(base::TextSource text,
                                                                   SlurmConf& conf);

}  // namespace nexa::formats
