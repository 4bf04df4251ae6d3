#include "daemon/backend/check_link.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include <cstdio>
#include "base/os/storage.hpp"
#include "base/text/json_members.hpp"
#include "daemon/backend/slurm_submission.hpp"
#include "daemon/store/checked_file.hpp"
#include "protocol/blob_transfer.hpp"
#include "protocol/node_link.hpp"
#include "protocol/observed_job_json.hpp"
#include "worker/replica_folder.hpp"

namespace nexa::daemon {
namespace {

core::Error shutting_down() {
  return core::make_error(core::ErrorCode::unreachable, "nexad is shutting down",
                          "try again later");
}

core::Result<void> send_check_task(const CheckSession& session, const std::string& replica) {
  const auto key = core::parse_replica_attempt(replica);
  if (!key) return core::make_error(core::ErrorCode::invalid_argument, "invalid replica ID");
  auto task = session.main.ask([&] { return session.desk.start_on(*key, session.node); });
  if (!task || !*task) return task ? task->error() : shutting_down();
  (*task)->lessons = session.desk.files().provide_lessons((*task)->job);
  auto message = nlohmann::ordered_json::object();
  base::JsonRecord json(message);
  check_fields(json, **task);
  if (auto sent = protocol::send_message(session.stream, message); !sent) return sent;
  std::vector<std::string> blobs;
  for (std::uint32_t part = 0; part < key->replica.value; ++part) {
    for (std::string& blob : protocol::blobs_in(session.desk.files().blobs((*task)->job, part)))
      blobs.push_back(std::move(blob));
  }
  return protocol::send_blobs(session.stream, blobs);
}

core::Result<CheckUpload> parse_upload(const nlohmann::ordered_json& header) {
  CheckUpload upload;
  const auto read = base::read_json(header, "the upload", [&](base::JsonRecord& json) {
    if (json.has("job")) {
      return json.object("job",
                         [&](base::JsonRecord& job) { check_fields(job, upload.job.emplace()); });
    }
    const auto key = core::parse_replica_attempt(base::text_in(header, "replica"));
    json.require(key.has_value(), "replica", "a replica ID");
    upload.replica = key.value_or(core::ReplicaAttempt{});
    json.object("report", [&](base::JsonRecord& report) { check_fields(report, upload.report); });
  });
  if (!read) return read.error();
  // Here, since a directory service may take seconds.
  if (upload.job) upload.job->user = user_name(upload.job->uid);
  return upload;
}

/// False if there is no room.
core::Result<bool> store_upload(const CheckSession& session, const nlohmann::ordered_json& header,
                                const protocol::ObservedJob& job, std::uint32_t part) {
  const CheckFiles files = session.desk.files();
  for (const std::string& file :
       {files.blobs(job, part), files.pool(job), files.statement(job, part), files.lessons(job),
        session.receiving + "/blob"}) {
    if (auto made = base::make_folder_of(file); !made) return made.error();
  }
  auto fits = protocol::receive_blobs(session.stream, {.directory = session.receiving,
                                                       .pool = files.pool(job),
                                                       .has_room = [&](std::uint64_t bytes) {
                                                         return bytes < files.free_bytes();
                                                       }});
  if (!fits || !*fits) return fits;
  const std::vector<std::string> blobs = protocol::blobs_in(session.receiving);
  for (const auto& [name, path] : {std::pair("statement", files.statement(job, part)),
                                   {"details", files.details(job, part)},
                                   {"lessons", files.lessons(job)}}) {
    const auto blob = std::find(blobs.begin(), blobs.end(),
                                session.receiving + '/' + base::text_in(header, name));
    if (blob == blobs.end()) continue;
    constexpr std::size_t largest_record = std::size_t{64} << 20;
    // Through the blob's place, since several uploads may write one family's lessons at once.
    const auto bytes = base::read_all(base::posix_storage(), *blob, largest_record);
    [[maybe_unused]] const bool is_moved = bytes &&
                                           worker::write_record(*blob, checked_text(*bytes)) &&
                                           std::rename(blob->c_str(), path.c_str()) == 0;
  }
  // What is there is from an attempt whose event was lost.
  std::error_code ignored;
  if (part != 0) std::filesystem::remove_all(files.blobs(job, part), ignored);
  if (auto moved = session.disk.move({{session.receiving, files.blobs(job, part)}}); !moved)
    return moved.error();
  for (const std::string& blob : protocol::blobs_in(files.blobs(job, part))) {
    std::filesystem::create_hard_link(blob, files.pool(job) + blob.substr(blob.rfind('/') + 1),
                                      ignored);
  }
  return true;
}

core::Result<void> take_check_upload(const CheckSession& session,
                                     const nlohmann::ordered_json& header) {
  auto upload = parse_upload(header);
  if (!upload) return upload.error();
  const auto job = session.main.ask([&] { return session.desk.job_of(*upload, session.node); });
  if (!job) return shutting_down();
  if (auto sent = protocol::send_message(session.stream, {{"wanted", job->has_value()}});
      !sent || !*job)
    return sent;
  const auto stored = store_upload(session, header, **job, upload->replica.replica.value);
  std::error_code ignored;
  std::filesystem::remove_all(session.receiving, ignored);
  if (!stored) return stored.error();
  constexpr auto not_kept = validator::checks::Obstacle::not_kept;
  const std::string no_room = "nexad's disk is nearly full";
  if (!*stored && upload->job && upload->job->obstacle == validator::checks::Obstacle::none) {
    upload->job->obstacle = not_kept;
    upload->job->reason = no_room;
  } else if (!*stored && !upload->report.finding.matches_job) {
    upload->report = {.finding = {.obstacle = not_kept}, .reason = no_room, .result = {}};
  }
  const auto taken = session.main.ask([&] {
    session.desk.take(std::move(*upload));
    return true;
  });
  return taken ? protocol::send_message(session.stream, {{"taken", true}}) : shutting_down();
}

}  // namespace

bool is_check_request(const nlohmann::ordered_json& request) {
  return request.contains("check_terms") || request.contains("check_task") ||
         request.contains("check_upload");
}

core::Result<void> answer_check_request(const CheckSession& session,
                                        const nlohmann::ordered_json& request) {
  if (request.contains("check_upload")) return take_check_upload(session, request["check_upload"]);
  if (request.contains("check_task"))
    return send_check_task(session, base::text_in(request, "check_task"));
  const auto terms = session.main.ask([&] { return session.desk.terms_of(session.node); });
  return terms ? protocol::send_message(session.stream, *terms) : shutting_down();
}

}  // namespace nexa::daemon
