#pragma once

namespace CLI {
class App;
}

namespace nexa::cli {

struct CommandContext;

/// Adds `slurm-step`, which stands for the program of `srun --nexa-…`.
void add_slurm_step_command(CLI::App& root, CommandContext& context);

}  // namespace nexa::cli
