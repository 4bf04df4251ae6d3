#include "daemon/store/agent_uploads.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "daemon/store/replica_seal.hpp"
#include "protocol/node_files.hpp"
#include "protocol/signed_log.hpp"

namespace nexa::daemon {
namespace {

core::Result<void> unpack_upload(const AgentUploads::Upload& upload, const std::string& into) {
  const auto digest = base::sha256_file(upload.file);
  if (!digest || *digest != upload.sha256) {
    ::unlink(upload.file.c_str());
    return core::make_error(core::ErrorCode::conflict, "the upload has another SHA-256",
                            "upload it again from the start");
  }
  base::FileDescriptor file(::open(upload.file.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.is_open()) return base::system_error("open", upload.file, errno);
  protocol::NodeStream stream(std::move(file), core::seconds(60));
  if (auto done = protocol::receive_replica_files(stream, into, upload.limits); !done) return done;
  return protocol::verify_signed_log(into, upload.key, upload.log_key, upload.node_key);
}

}  // namespace

core::Result<std::unique_ptr<AgentUploads>> AgentUploads::open(base::Poller& poller,
                                                               const std::string& folder) {
  constexpr unsigned threads = 4;  // they mostly wait for the disk
  if (auto made = base::make_folder(folder); !made) return made.error();
  auto places = base::GroupCommit::open(folder);
  if (!places) return places.error();
  auto workers = base::Workers::create(poller, threads);
  if (!workers) return workers.error();
  std::unique_ptr<AgentUploads> uploads(new AgentUploads);
  uploads->places_ = std::move(*places);
  uploads->workers_ = std::move(*workers);
  return uploads;
}

void AgentUploads::unpack(Upload upload, std::function<void(const core::Result<void>&)> done) {
  const auto result = std::make_shared<core::Result<void>>();
  workers_->run(
      [this, result, upload = std::move(upload)] {
        const std::string unpacked = upload.file + ".d";
        *result = unpack_upload(upload, unpacked);
        if (*result) *result = seal_replica(unpacked);
        if (*result) *result = places_->move({{unpacked, upload.folder}});
        std::error_code ignored;
        std::filesystem::remove_all(unpacked, ignored);
      },
      [result, done = std::move(done)] { done(*result); });
}

}  // namespace nexa::daemon
