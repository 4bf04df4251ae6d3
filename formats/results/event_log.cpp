#include "formats/results/event_log.hpp"

#include <charconv>
#include <concepts>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "formats/results/event_fields.hpp"
#include "formats/results/event_names.hpp"

namespace nexa::formats {
namespace {

using core::Result;

constexpr std::size_t log_flush_bytes = std::size_t{1} << 20;

/// Appends `"name":value` pairs. Names are known and need no escapes.
class EventFields {
 public:
  explicit EventFields(std::string& out) : out_(out) {}

  EventFields& add(std::string_view name, std::integral auto value) {
    put_name(name);
    put_digits(value);
    return *this;
  }
  EventFields& add(std::string_view name, std::span<const std::uint32_t> values) {
    put_name(name);
    char before = '[';
    for (const std::uint32_t value : values) {
      out_ += std::exchange(before, ',');
      put_digits(value);
    }
    out_ += ']';
    return *this;
  }
  /// The fields of an object that is the next value; they end with `close`.
  EventFields object(std::string_view name) {
    put_name(name);
    out_ += '{';
    return EventFields(out_);
  }
  void close() { out_ += '}'; }
  EventFields& add(std::string_view name, std::string_view word) {
    put_name(name);
    out_ += '"';
    out_ += word;
    out_ += '"';
    return *this;
  }

  // For `visit_fields`.
  void field(std::string_view name, std::integral auto value, auto... /*bounds*/) {
    add(name, value);
  }
  void field(std::string_view name, core::Duration value) { add(name, value.count()); }
  void field(std::string_view name, core::Time value) { field(name, value.time_since_epoch()); }
  void field(std::string_view name, core::Credits value) { add(name, value.micro()); }
  void field_unless_zero(std::string_view name, auto value, auto... /*bounds*/) {
    if (value != 0) add(name, +value);
  }
  void field_unless_zero(std::string_view name, core::Credits value) {
    field_unless_zero(name, value.micro());
  }
  void choice(std::string_view name, auto value, const auto& names) {
    add(name, name_of(names, value));
  }
  /// Policies that can be read have no character that JSON would escape.
  void policy(std::string_view name, std::string_view text) { add(name, text); }

 private:
  void put_digits(std::integral auto value) {
    char digits[24];
    const auto end = std::to_chars(std::begin(digits), std::end(digits), value).ptr;
    out_.append(digits, static_cast<std::size_t>(end - digits));
  }
  void put_name(std::string_view name) {
    if (!first_) out_ += ',';
    first_ = false;
    out_ += '"';
    out_ += name;
    out_ += "\":";
  }

  std::string& out_;
  bool first_ = true;
};

/// `"owners":[3,8]`, for each kind of which there is a domain.
void put_domains(EventFields& fields, std::span<const core::FaultDomain> domains) {
  for (std::size_t kind = 0; kind < domain_names.size(); ++kind) {
    std::vector<std::uint32_t> ids;
    for (const core::FaultDomain& domain : domains) {
      if (domain.kind == static_cast<core::DomainKind>(kind)) ids.push_back(domain.id);
    }
    if (!ids.empty()) fields.add(domain_names[kind], ids);
  }
}

template <class Fact>
void put(EventFields fields, Fact fact) {
  visit_fields(fields, fact);
  if constexpr (requires { fact.avoid; }) {
    if (fact.avoid.empty()) return;
    EventFields avoid = fields.object("avoid");
    put_domains(avoid, fact.avoid);
    avoid.close();
  }
}

void put_time(std::string& out, core::Time time) {
  out += '{';
  EventFields(out).add("t", time.time_since_epoch().count());
}

std::string header_line(const RunMeta& meta, const std::string& site_json, PlacementModes modes) {
  nlohmann::ordered_json header{{"schema", event_log_schema},
                                {"policy", meta.policy},
                                {"seed", meta.seed},
                                {"version", meta.version},
                                {"commit", meta.commit},
                                {"compiler", meta.compiler},
                                {"platform", meta.platform_name},
                                {"workload", meta.workload_name},
                                {"command_line", meta.command_line},
                                {"config_yaml", meta.config_yaml},
                                {"inputs", nlohmann::ordered_json::array()}};
  for (const InputFile& input : meta.inputs) {
    header["inputs"].push_back(
        {{"path", input.path}, {"sha256", input.sha256}, {"bytes", input.bytes}});
  }
  if (!site_json.empty()) header["site"] = nlohmann::ordered_json::parse(site_json);
  if (modes.spreads_work) header["spread"] = true;
  if (modes.draws_nodes) header["draws"] = true;
  if (modes.draws_least_busy) header["least_busy"] = true;
  if (modes.plans_by_count) header["plans_by_count"] = true;
  return header.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + '\n';
}

}  // namespace

void append_line(std::string& out, const scheduler::Event& event) {
  put_time(out, event.time);
  out += ",\"";
  out += fact_names[event.fact.index()];
  out += "\":{";
  std::visit([&](const auto& fact) { put(EventFields(out), fact); }, event.fact);
  out += "}}";
}

EventLogWriter::EventLogWriter(base::AtomicFile file) : file_(std::move(file)) {
  buffer_.reserve(log_flush_bytes + log_flush_bytes / 4);
}

Result<EventLogWriter> EventLogWriter::create(const std::string& path, const RunMeta& meta,
                                              const std::string& site_json, PlacementModes modes) {
  Result<base::AtomicFile> file = base::AtomicFile::create(path);
  if (!file) return std::move(file).error();
  EventLogWriter writer(std::move(*file));
  // The header is on disk at once, so that even a log of a run that died says what it is of.
  if (auto status = writer.file_.write(header_line(meta, site_json, modes)); !status)
    return status.error();
  return writer;
}

Result<void> EventLogWriter::write_if_full() {
  if (buffer_.size() < log_flush_bytes) return {};
  const Result<void> written = file_.write(buffer_);
  buffer_.clear();
  return written;
}

Result<void> EventLogWriter::add(const scheduler::Event& event) {
  ++events_;
  append_line(buffer_, event);
  buffer_ += '\n';
  return write_if_full();
}

Result<void> EventLogWriter::add_step(core::Time now,
                                      std::span<const scheduler::Command> commands) {
  ++steps_;
  for (const scheduler::Command& command : commands) scheduler::add_to_hash(hash_, command);
  put_time(buffer_, now);
  buffer_ += ",\"step\":{";
  EventFields(buffer_).add("commands", commands.size()).add("hash", core::to_hex(hash_.value()));
  if (!commands.empty()) {
    buffer_ += ",\"text\":[";
    for (const scheduler::Command& command : commands) {
      if (&command != commands.data()) buffer_ += ',';
      buffer_ += '"';
      buffer_ += scheduler::to_text(command);
      buffer_ += '"';
    }
    buffer_ += ']';
  }
  buffer_ += "}}\n";
  return write_if_full();
}

Result<void> EventLogWriter::commit(bool complete) {
  buffer_ += "{\"end\":{\"complete\":";
  buffer_ += complete ? "true," : "false,";
  EventFields(buffer_)
      .add("events", events_)
      .add("steps", steps_)
      .add("hash", core::to_hex(hash_.value()));
  buffer_ += "}}\n";
  const Result<void> written = file_.write(buffer_);
  if (!written) return written;
  buffer_.clear();
  return file_.commit();
}

}  // namespace nexa::formats
