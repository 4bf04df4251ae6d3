#include "worker/node_client.hpp"

#include <algorithm>

#include "base/text/json_fields.hpp"
#include "base/text/json_record.hpp"
#include "protocol/node_files.hpp"

namespace nexa::worker {
namespace {

using core::ErrorCode;
using core::Result;
using Json = nlohmann::ordered_json;

constexpr core::Duration longest_connecting = core::seconds(10);
/// Longer than nexad's own, which has to wait for its disk.
constexpr core::Duration patience_with_nexad = core::seconds(120);
constexpr std::uint64_t most_task_text = std::uint64_t{64} << 20;

}  // namespace

Result<NodeClient> NodeClient::connect(const std::string& address,
                                       const protocol::NodeIdentity& node,
                                       base::CredentialService& credentials,
                                       const std::string& fingerprint) {
  auto stream = protocol::open_link(address, fingerprint, longest_connecting);
  if (!stream) return stream.error();
  NodeClient client(std::move(*stream));
  if (auto known = protocol::introduce_node(client.stream_, credentials, node); !known)
    return known.error();
  client.stream_.set_patience(patience_with_nexad);
  return client;
}

/// What nexad has said before it ended the connection, if that is why it is gone.
core::Error NodeClient::reason_of(const core::Error& error) {
  if (error.code != ErrorCode::unreachable) return error;
  stream_.set_patience(core::seconds(1));
  const auto last = protocol::read_message(stream_);
  return last || last.error().code == ErrorCode::unreachable ? error : last.error();
}

Result<protocol::ReplicaTask> NodeClient::fetch_task(const core::ReplicaAttempt& replica,
                                                     const std::string& inputs) {
  auto sent = protocol::send_message(stream_, {{"task", to_text(replica)}});
  if (!sent) return reason_of(sent.error());
  const auto message = protocol::read_message(stream_);
  if (!message) return message.error();
  const std::string what = "the task";
  base::JsonFields fields(*message, what, "");
  const std::uint64_t size = fields.number("bytes");
  if (size > most_task_text) fields.fail("bytes", "a size of at most 64 MiB");
  if (fields.error()) return *fields.error();
  std::string text;
  auto received = stream_.read_bytes(size, [&text](std::string_view bytes) {
    text += bytes;
    return Result<void>();
  });
  if (!received) return received.error();
  auto task = protocol::parse_replica_task(text, what);
  if (!task) return task;
  for (std::size_t i = 0; i < task->inputs.size(); ++i) {
    task->inputs[i].path = inputs + '/' + std::to_string(i);
    if (received = protocol::receive_input(stream_, task->inputs[i]); !received) {
      return received.error();
    }
  }
  return task;
}

Result<core::Duration> NodeClient::offer_logs(const core::ReplicaAttempt& replica,
                                              const std::string& directory) {
  constexpr std::size_t part_bytes = std::size_t{16} << 10;  // a message has at most 64 KiB
  constexpr int most_parts = 16;
  // The caller passes signals on to the executor, and must not wait for long.
  stream_.set_patience(core::seconds(5));
  protocol::PrintedLogs printed;
  for (int parts = 0;; ++parts) {
    Json request{{"log", to_text(replica)}};
    base::JsonRecord record(request);
    protocol::printed_field(record, printed);
    if (auto sent = protocol::send_message(stream_, request); !sent) return sent.error();
    const auto response = protocol::read_message(stream_);
    if (!response) return response.error();
    protocol::LogWish wish;
    const auto read = base::read_json(*response, "nexad's response", [&](base::JsonRecord& json) {
      protocol::log_wish_fields(json, wish);
    });
    if (!read) return read.error();
    if (wish.follow) printed = protocol::read_printed(directory, *wish.follow, part_bytes);
    if (!wish.follow || protocol::bytes_in(printed) == 0 || parts == most_parts) {
      return core::Duration(std::chrono::milliseconds(wish.pause_ms));
    }
  }
}

Result<void> NodeClient::hand_in(const std::vector<HandIn>& results) {
  Json keys = Json::array();
  for (const HandIn& result : results) keys.push_back(to_text(result.replica));
  auto sent = protocol::send_message(stream_, {{"hand_in", std::move(keys)}});
  if (!sent) return reason_of(sent.error());
  auto answer = protocol::read_message(stream_);
  if (!answer) return answer.error();
  const std::string what = "nexad's response";
  base::JsonFields fields(*answer, what, "");
  const Json& wanted = fields.array("send");
  if (fields.error()) return *fields.error();
  for (const Json& key : wanted) {
    const auto result = std::find_if(results.begin(), results.end(), [&](const HandIn& one) {
      return key == to_text(one.replica);
    });
    if (result == results.end()) {
      return core::make_error(
          ErrorCode::corrupt,
          "invalid response from nexad: it requests a result that was not offered");
    }
    sent = protocol::send_replica_files(stream_, result->folder);
    if (!sent) return reason_of(sent.error());
  }
  sent = stream_.flush();
  if (!sent) return reason_of(sent.error());
  answer = protocol::read_message(stream_);
  if (!answer) return answer.error();
  if (answer->contains("taken")) return {};
  return core::make_error(ErrorCode::corrupt,
                          "invalid response from nexad: missing upload acknowledgement");
}

}  // namespace nexa::worker
