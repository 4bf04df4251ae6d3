// The files that nexad writes itself: packs, seals, checked files and the opening of a ledger.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/os/compression.hpp"
#include "core/assert.hpp"
#include "daemon/log/line_checksum.hpp"
#include "daemon/store/checked_file.hpp"
#include "daemon/store/job_pack.hpp"
#include "daemon/store/replica_seal.hpp"
#include "journal/ledger_opening.hpp"

// NOLINTNEXTLINE(readability-identifier-naming)
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace nexa;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const auto pack = daemon::JobPack::parse(bytes, "pack")) {
    for (const daemon::PackedReplica& replica : pack->replicas)
      static_cast<void>(replica.unpack().has_value());
  }
  // The fuzzer would not find a checksum.
  if (const auto files =
          daemon::PackedReplica{.name = "1", .files = base::compress(bytes)}.unpack()) {
    for (const daemon::PackedFile& file : *files) {
      NEXA_ASSERT(
          !file.name.starts_with('/') && ('/' + file.name + '/').find("/../") == std::string::npos,
          "a packed file stays in its directory");
    }
  }
  static_cast<void>(daemon::parse_checked_text(bytes, "file").has_value());
  static_cast<void>(daemon::parse_seal(bytes, "seal").has_value());
  NEXA_ASSERT(daemon::parse_checked_text(daemon::checked_text(bytes), "file").value() == bytes,
              "a checked file is read as it was written");
  std::string line(bytes);
  static_cast<void>(daemon::take_line_checksum(line, 1));
  if (const auto opening = journal::parse_opening(bytes, "ledger");
      opening && !opening->is_empty()) {
    ledger::Chain chain = opening->chain;
    chain.add("a line");
    const auto again = journal::parse_opening(opening->header(), "ledger");
    NEXA_ASSERT(again && again->chain.tree_head() == opening->chain.tree_head(),
                "an opening is read as it was written");
  }
  return 0;
}
