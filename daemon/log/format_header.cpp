#include "daemon/log/format_header.hpp"

#include <charconv>

#include "base/crypto/sha256.hpp"
#include "base/text/json_fields.hpp"
#include "base/text/strict_json.hpp"
#include "core/build_info.hpp"
#include "daemon/log/line_checksum.hpp"

namespace nexa::daemon {

std::string format_header(std::string_view format, unsigned version, std::string_view members) {
  const nlohmann::ordered_json header{
      {"schema", std::string(format) + '/' + std::to_string(version)},
      {"version", core::build_version()},
      {"commit", core::build_commit()}};
  std::string line = header.dump() + '\n';
  return with_line_checksum(line.insert(line.rfind('}'), members), 0);
}

core::Result<unsigned> read_format_header(std::string_view line, std::string_view format,
                                          unsigned newest, const std::string& path) {
  const core::SourcePos where{.file = path, .line = 1, .column = 1};
  std::string text(line.substr(0, line.find('\n')));
  if (take_line_checksum(text, 0) == LineChecksum::wrong) {
    return core::make_error(core::ErrorCode::corrupt, "the checksum of the header does not match",
                            {}, where);
  }
  const auto json = base::parse_strict_json(text, path);
  const nlohmann::ordered_json header =
      json && json->is_object() ? *json : nlohmann::ordered_json::object();
  base::JsonFields fields(header, path, "");
  const std::string schema = fields.text("schema");
  const std::string prefix = std::string(format) + '/';

  unsigned version = 0;
  if (schema.starts_with(prefix)) {
    const char* const end = schema.data() + schema.size();
    if (std::from_chars(schema.data() + prefix.size(), end, version).ptr != end) version = 0;
  }
  if (version == 0) {
    return core::make_error(core::ErrorCode::corrupt,
                            "the first line is not a header of the format " + std::string(format),
                            {}, where);
  }
  if (version <= newest) return version;
  return core::make_error(core::ErrorCode::unsupported,
                          "the format " + schema + " of nexad " + fields.text("version") +
                              " is newer than this release can read",
                          "run that release or a later one, or restore a backup from before it",
                          where);
}

std::string with_checksum(std::string_view bytes) {
  return core::to_hex(base::sha256(bytes)).append(bytes);
}

core::Result<std::string_view> without_checksum(std::string_view bytes) {
  constexpr std::size_t digits = 64;
  if (bytes.size() >= digits &&
      core::to_hex(base::sha256(bytes.substr(digits))) == bytes.substr(0, digits)) {
    return bytes.substr(digits);
  }
  return core::make_error(core::ErrorCode::corrupt, "the checksum does not match");
}

}  // namespace nexa::daemon
