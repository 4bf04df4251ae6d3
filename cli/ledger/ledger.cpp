#include "cli/ledger/ledger.hpp"

#include <CLI/CLI.hpp>
#include <memory>

#include "cli/common/subcommand.hpp"
#include "cli/ledger/ledger_prove.hpp"
#include "cli/ledger/ledger_sign.hpp"
#include "cli/ledger/ledger_verify.hpp"

namespace nexa::cli {
namespace {

CLI::Option* add_journal(CLI::App& command, std::string& journal) {
  return command.add_option("journal", journal, "Ledger journal file")
      ->type_name("JOURNAL.jsonl")
      ->required();
}

void add_ledger_verify(CLI::App& ledger, CommandContext& context) {
  CLI::App* verify = add_command(
      ledger, "verify", "Verify a journal against its checkpoints and receipts",
      "Exit code 0: verified; 1: a problem was found, and is reported with the entry that was\n"
      "tampered with. KEY is a public key NAME+ID+BASE64, or a file with one key per line.\n\n"
      "Examples:\n"
      "  nexa ledger verify ledger.jsonl\n"
      "  nexa ledger verify ledger.jsonl --checkpoint checkpoint --key log.vkey\n"
      "  nexa ledger verify ledger.jsonl --receipt entry3.tlog-proof --key log.vkey --json");
  const auto given = std::make_shared<LedgerVerifyArguments>();
  add_journal(*verify, given->journal);
  verify
      ->add_option("--checkpoint", given->checkpoint,
                   "Checkpoint whose entries the journal must contain")
      ->type_name("FILE");
  verify->add_option("--key", given->keys, "Log keys; at least one must have signed")
      ->type_name("KEY")
      ->allow_extra_args(false);
  verify->add_option("--witness", given->witnesses, "Witness keys; all must have cosigned")
      ->type_name("KEY")
      ->allow_extra_args(false);
  verify->add_option("--receipt", given->receipts, "Receipt whose entry the journal must contain")
      ->type_name("FILE")
      ->allow_extra_args(false);
  verify
      ->add_option("--consistent-with", given->older,
                   "Older checkpoint that the journal must extend")
      ->type_name("FILE")
      ->allow_extra_args(false);
  verify->add_flag("--no-replay", given->without_replay,
                   "Do not replay the transfers; uses less memory");
  verify->callback(
      [given, &context] { context.exit_code = verify_ledger(*given, context.options); });
}

void add_prove(CLI::App& ledger, CommandContext& context) {
  CLI::App* prove = add_command(
      ledger, "prove", "Write a receipt for an entry, or a consistency proof for a witness",
      "A receipt (.tlog-proof) proves the inclusion of an entry without the journal.\n\n"
      "Examples:\n"
      "  nexa ledger prove ledger.jsonl --index 3 --checkpoint checkpoint > entry3.tlog-proof\n"
      "  nexa ledger prove ledger.jsonl --old-size 4 --checkpoint checkpoint > request");
  const auto given = std::make_shared<LedgerProveArguments>();
  add_journal(*prove, given->journal);
  prove->add_option("--checkpoint", given->checkpoint, "Checkpoint that the proof refers to")
      ->type_name("FILE")
      ->required();
  prove->add_option("--index", given->index, "Entry index, starting at 0 (its 'seq' field)")
      ->type_name("N");
  prove
      ->add_option("--old-size", given->old_size,
                   "Number of entries in the witness's last checkpoint")
      ->type_name("N");
  prove->add_option("-o,--output,--out", given->output, "Output file (default: standard output)")
      ->type_name("FILE");
  prove->callback([given, &context] { context.exit_code = prove_ledger(*given, context.options); });
}

void add_checkpoint(CLI::App& ledger, CommandContext& context) {
  CLI::App* checkpoint = add_command(
      ledger, "checkpoint", "Verify a journal that is not in use and sign a checkpoint",
      "Refuses (exit code 4) to contradict a previously signed checkpoint. Signed checkpoints are\n"
      "stored in a state directory, which must not be part of the journal's backup.\n\n"
      "Examples:\n"
      "  nexa key new example.org/ledger --out log.key > log.vkey\n"
      "  nexa ledger checkpoint ledger.jsonl --key-file log.key");
  const auto given = std::make_shared<LedgerCheckpointArguments>();
  add_journal(*checkpoint, given->journal);
  checkpoint->add_option("--key-file,--key", given->key_file, "Private key file of the log")
      ->type_name("FILE")
      ->required();
  checkpoint->add_option("--origin", given->origin, "Log name (default: read from the journal)")
      ->type_name("NAME");
  checkpoint
      ->add_option("-o,--output,--out", given->output,
                   "Output file (default: 'checkpoint' next to the journal)")
      ->type_name("FILE");
  checkpoint
      ->add_option("--state", given->state, "State directory (default: ~/.local/state/nexapod/log)")
      ->type_name("DIR");
  checkpoint->callback(
      [given, &context] { context.exit_code = sign_ledger(*given, context.options); });
}

void add_witness(CLI::App& ledger, CommandContext& context) {
  CLI::App* witness = add_command(
      ledger, "witness", "Cosign a checkpoint that extends the last cosigned one",
      "CHECKPOINT is the first checkpoint of a log, or the output of 'nexa ledger prove "
      "--old-size'.\n"
      "Refuses (exit code 4) to contradict the last checkpoint, which is kept in a state "
      "directory.\n\n"
      "Examples:\n"
      "  nexa key new example.org/w1 --witness --out w1.key > w1.vkey\n"
      "  nexa ledger witness request --key-file w1.key --key log.vkey --state w1 > cosigned");
  const auto given = std::make_shared<LedgerWitnessArguments>();
  witness->add_option("checkpoint", given->checkpoint, "Checkpoint with a consistency proof")
      ->type_name("CHECKPOINT")
      ->required();
  witness->add_option("--key-file", given->key_file, "Private key file of the witness")
      ->type_name("FILE")
      ->required();
  witness->add_option("--key", given->log_keys, "Log keys; at least one must have signed")
      ->type_name("KEY")
      ->allow_extra_args(false)
      ->required();
  witness
      ->add_option("--state", given->state,
                   "State directory (default: ~/.local/state/nexapod/witness)")
      ->type_name("DIR");
  witness->add_option("-o,--output,--out", given->output, "Output file (default: standard output)")
      ->type_name("FILE");
  witness
      ->add_option("--time", given->time, "Timestamp in seconds since 1970 (default: current time)")
      ->check(CLI::NonNegativeNumber)
      ->type_name("SECONDS");
  witness->callback(
      [given, &context] { context.exit_code = witness_ledger(*given, context.options); });
}

void add_export(CLI::App& ledger, CommandContext& context) {
  CLI::App* command = add_command(
      ledger, "export", "Export a journal as static files for transparency log clients",
      "Writes checkpoint, tile/ and tile/entries/ as specified by c2sp.org/tlog-tiles. Any web\n"
      "server can serve them.\n\n"
      "Examples:\n"
      "  nexa ledger export ledger.jsonl --checkpoint checkpoint --out public\n"
      "  nexa ledger export ledger.jsonl --checkpoint checkpoint --out public --json");
  const auto given = std::make_shared<LedgerExportArguments>();
  add_journal(*command, given->journal);
  command->add_option("--checkpoint", given->checkpoint, "Checkpoint to export up to")
      ->type_name("FILE")
      ->required();
  command->add_option("-o,--out,--output", given->folder, "Output directory; created if missing")
      ->type_name("DIR")
      ->required();
  command->callback(
      [given, &context] { context.exit_code = export_ledger(*given, context.options); });
}

void add_balance(CLI::App& ledger, CommandContext& context) {
  CLI::App* balance =
      add_command(ledger, "balance", "Replay a journal and print account balances",
                  "Amounts are credits with six decimals. AVAILABLE excludes reserved credits.\n\n"
                  "Examples:\n"
                  "  nexa ledger balance ledger.jsonl\n"
                  "  nexa ledger balance ledger.jsonl user:alice --json");
  const auto given = std::make_shared<LedgerBalanceArguments>();
  add_journal(*balance, given->journal);
  balance->add_option("account", given->accounts, "Accounts (default: all)")->type_name("ACCOUNT");
  balance->callback(
      [given, &context] { context.exit_code = print_balances(*given, context.options); });
}

}  // namespace

void add_ledger_commands(CLI::App& root, CommandContext& context) {
  CLI::App* ledger = root.add_subcommand("ledger", "Verify, sign and inspect ledger journals");
  ledger->require_subcommand(1);
  ledger->fallthrough();
  ledger->footer(
      "Examples:\n"
      "  nexa ledger verify ledger.jsonl --checkpoint checkpoint --key log.vkey\n"
      "  nexa ledger balance ledger.jsonl");
  add_ledger_verify(*ledger, context);
  add_prove(*ledger, context);
  add_checkpoint(*ledger, context);
  add_witness(*ledger, context);
  add_export(*ledger, context);
  add_balance(*ledger, context);
}

}  // namespace nexa::cli
