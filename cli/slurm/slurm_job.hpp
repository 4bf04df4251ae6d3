#pragma once

namespace CLI {
class App;
}

namespace nexa::cli {

struct CommandContext;

/// Adds `slurm-job`, which stands for the script of a job that was submitted by `sbatch --nexa-…`,
/// and `slurm-check`, which sbatch asks before.
void add_slurm_job_command(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
