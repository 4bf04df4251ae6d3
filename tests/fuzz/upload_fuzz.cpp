// Feeds bytes to nexad as an agent's upload. Beyond memory safety it checks that nothing is written
// outside the replica's directory, and that no log verifies, since none has the right signature.

#include <fcntl.h>

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <iterator>
#include <string>

#include "daemon/backend/executors.hpp"
#include "protocol/node_files.hpp"
#include "protocol/signed_log.hpp"
#include "tests/fuzz/temporary_folder.hpp"
#include "worker/replica_folder.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer calls it by this name.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace nexa;
  static const base::PublicKey key = base::SigningKey::generate().public_key();
  const TemporaryFolder folder;
  const std::string upload = folder.path() + "/upload";
  const std::string replica = folder.path() + "/replica";
  if (!worker::write_record(upload, std::string(data, data + size))) std::abort();
  protocol::NodeStream stream(base::FileDescriptor(::open(upload.c_str(), O_RDONLY | O_CLOEXEC)),
                              core::seconds(10));
  const protocol::TaskLimits limits{.disk_bytes = 1 << 20, .files = 100};
  if (protocol::receive_replica_files(stream, replica, limits)) {
    if (protocol::verify_signed_log(replica, {}, {}, key)) std::abort();
    static_cast<void>(daemon::what_is_left(replica, {}, false));
  }
  if (std::distance(std::filesystem::directory_iterator(folder.path()), {}) > 2) std::abort();
  return 0;
}
