#include "protocol/printed_logs.hpp"

#include "base/text/base64.hpp"
#include "base/text/json_record.hpp"

namespace nexa::protocol {

void follow_field(base::JsonRecord& json, std::optional<LogOffsets>& offsets) {
  if (!json.has("follow", offsets.has_value())) return;
  LogOffsets& values = offsets ? *offsets : offsets.emplace();
  json.object("follow", [&](base::JsonRecord& streams) {
    for (std::size_t i = 0; i < values.size(); ++i) streams.field(log_stream_names[i], values[i]);
  });
}

void log_wish_fields(base::JsonRecord& json, LogWish& wish) {
  follow_field(json, wish.follow);
  json.field("pause_ms", wish.pause_ms, 0, 86'400'000);
}

void printed_field(base::JsonRecord& json, PrintedLogs& printed) {
  if (!json.has("printed", bytes_in(printed) > 0)) return;
  json.object("printed", [&](base::JsonRecord& streams) {
    for (std::size_t i = 0; i < printed.size(); ++i) {
      streams.object(log_stream_names[i], [&part = printed[i]](base::JsonRecord& one) {
        one.field("offset", part.offset, 0, std::uint64_t{1} << 52);
        std::string text = base::to_base64(core::bytes_of(part.bytes));
        one.field("data", text);
        if (!one.is_reading()) return;
        const auto bytes = base::from_base64(text);
        one.require(bytes.has_value(), "data", "base64");
        if (bytes) part.bytes.assign(bytes->begin(), bytes->end());
      });
    }
  });
}

PrintedLogs read_printed(const std::string& directory, const LogOffsets& offsets,
                         std::size_t most_bytes) {
  PrintedLogs printed;
  for (std::size_t i = 0; i < printed.size(); ++i) {
    printed[i] = isolation::read_log_part(directory + '/' + std::string(log_stream_names[i]),
                                          offsets[i], most_bytes);
  }
  return printed;
}

}  // namespace nexa::protocol
