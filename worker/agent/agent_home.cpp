#include "worker/agent/agent_home.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <filesystem>
#include <functional>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include "base/crypto/secrets.hpp"
#include "base/os/read_file.hpp"
#include "base/text/json_record.hpp"
#include "base/text/strict_json.hpp"
#include "isolation/native/file_list.hpp"
#include "protocol/credentials.hpp"

namespace nexa::worker {
namespace {

void agent_config_fields(base::JsonRecord& json, AgentConfig& config) {
  std::string schema = "nexa.agent/1";
  json.field("schema", schema);
  json.require(schema == "nexa.agent/1", "schema", "nexa.agent/1");
  json.field("server", config.server);
  json.field("fingerprint", config.fingerprint);
  json.field("cluster", config.cluster);
  json.field("name", config.name);
  json.object("offer", [&](base::JsonRecord& part) { protocol::offer_fields(part, config.offer); });
  if (json.has("known_terms", config.known_terms.has_value())) {
    protocol::AgentOffer& terms =
        config.known_terms ? *config.known_terms : config.known_terms.emplace();
    json.object("known_terms",
                [&](base::JsonRecord& part) { protocol::offer_terms_fields(part, terms); });
  }
  json.field("hours", config.hours);
  json.require(is_within_hours(config.hours, 0).has_value(), "hours",
               "'always' or such as 22:00-06:00");
  json.field("paused", config.paused);
  if (json.has("host_class", !config.host_class.empty()))
    json.field("host_class", config.host_class);
  if (json.has("disk_kib", config.disk_kib != 0))
    json.field("disk_kib", config.disk_kib, 0, std::uint64_t{1} << 50);
  if (json.has("idle", config.idle != IdleRule{})) {
    json.object("idle", [&](base::JsonRecord& part) {
      part.field("after_us", config.idle.after);
      part.field("load_millicores", config.idle.load_millicores, 1, 4'096'000);
    });
  }
}

/// Of `22`, `6:30` or `24:00`.
std::optional<int> minute_of_day(std::string_view text) {
  const char* const end = text.data() + text.size();
  unsigned hour = 0;
  unsigned minute = 0;
  auto read = std::from_chars(text.data(), end, hour);
  if (read.ec == std::errc{} && end - read.ptr == 3 && *read.ptr == ':')
    read = std::from_chars(read.ptr + 1, end, minute);
  if (read.ec != std::errc{} || read.ptr != end || hour > 24 || minute > 59 ||
      hour * 60 + minute > 24 * 60)
    return std::nullopt;
  return static_cast<int>(hour * 60 + minute);
}

}  // namespace

core::Result<bool> is_within_hours(std::string_view hours, int minute) {
  if (hours == "always") return true;
  bool is_within = false;
  for (std::size_t begin = 0; begin <= hours.size();) {
    const std::size_t end = std::min(hours.find(',', begin), hours.size());
    std::string_view range = hours.substr(begin, end - begin);
    range.remove_prefix(std::min(range.find_first_not_of(' '), range.size()));
    const std::size_t dash = range.find('-');
    const auto from = minute_of_day(range.substr(0, dash));
    const auto until =
        dash == std::string_view::npos ? std::nullopt : minute_of_day(range.substr(dash + 1));
    if (!from || !until || *from == *until) {
      return core::make_error(core::ErrorCode::invalid_argument,
                              "'" + std::string(range) + "' is not a range of hours",
                              "use 'always', or local times such as 22:00-06:00,12:00-13:00");
    }
    is_within = is_within || (*from < *until ? minute >= *from && minute < *until
                                             : minute >= *from || minute < *until);
    begin = end + 1;
  }
  return is_within;
}

core::Result<AgentConfig> AgentHome::load() const {
  const auto text = base::read_file(config_file(), std::size_t{64} << 10);
  if (!text && text.error().code == core::ErrorCode::not_found) {
    return core::make_error(core::ErrorCode::not_found, "no agent has joined in '" + path + '\'',
                            "run 'nexa agent join URL --token TOKEN' first");
  }
  if (!text) return text.error();
  const auto json = base::parse_strict_json(*text, config_file());
  if (!json) return json.error();
  AgentConfig config;
  const auto read = base::read_json(
      *json, config_file(), [&](base::JsonRecord& all) { agent_config_fields(all, config); });
  if (!read) return read.error();
  return config;
}

core::Result<void> AgentHome::save(const AgentConfig& config) const {
  auto json = nlohmann::ordered_json::object();
  base::JsonRecord record(json);
  agent_config_fields(record, base::for_writing(config));
  return base::write_private_file(config_file(), json.dump(2) + '\n');
}

void AgentHome::remove_old_images(std::size_t kept_images) const {
  namespace fs = std::filesystem;
  std::error_code error;
  if (!fs::is_empty(replicas(), error)) return;
  std::vector<std::pair<fs::file_time_type, std::string>> found;
  for (const auto& entry : fs::directory_iterator(images(), error)) {
    if (entry.path().extension() == ".partial") {
      isolation::native::remove_tree(entry.path());
    } else if (entry.is_directory(error)) {
      found.emplace_back(entry.last_write_time(error), entry.path());
    }
  }
  std::sort(found.begin(), found.end(), std::greater());
  for (std::size_t i = kept_images; i < found.size(); ++i) {
    // Renamed first, so that a half-deleted image is never used.
    const std::string partial = found[i].second + ".partial";
    fs::rename(found[i].second, partial, error);
    isolation::native::remove_tree(partial);
  }
}

core::Result<base::FileDescriptor> AgentHome::lock() const {
  const std::string name = path + "/lock";
  base::FileDescriptor file(::open(name.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!file.is_open()) return base::system_error("open", name, errno);
  if (::flock(file.get(), LOCK_EX | LOCK_NB) == 0) return file;
  return core::make_error(core::ErrorCode::conflict,
                          "an agent is already running in '" + path + '\'',
                          "'nexa agent status' shows it");
}

base::FileDescriptor AgentHome::lock_settings() const {
  base::FileDescriptor file(
      ::open((path + "/settings.lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (file.is_open()) ::flock(file.get(), LOCK_EX);  // if not, saving reports the reason
  return file;
}

core::Result<std::unique_ptr<protocol::ApiClient>> agent_client(const AgentConfig& config,
                                                                const base::NoteSigner& key) {
  const auto sign = [&key, cluster = config.cluster, name = config.name](
                        std::string_view call, const nlohmann::ordered_json& with) {
    const std::string message = protocol::signed_request(cluster, call, with);
    return protocol::to_authorization({name, key.signing_key().sign(core::bytes_of(message))});
  };
  return protocol::ApiClient::create({.url = config.server, .fingerprint = config.fingerprint},
                                     sign);
}

}  // namespace nexa::worker
