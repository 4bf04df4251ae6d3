#include "formats/results/event_log_reader.hpp"

#include <algorithm>
#include <limits>
#include <nlohmann/json.hpp>
#include <string_view>
#include <type_traits>
#include <utility>

#include "core/suggest.hpp"
#include "formats/fields/platform_limits.hpp"
#include "formats/results/event_fields.hpp"
#include "formats/results/event_names.hpp"
#include "formats/results/site_json.hpp"
#include "scheduler/policy_set.hpp"

namespace nexa::formats {
namespace {

using core::Error;
using core::ErrorCode;
using core::Result;
using ParsedJson = nlohmann::json;

constexpr std::size_t longest_line = std::size_t{64} << 20;
constexpr int deepest_nesting = 16;
constexpr std::int64_t latest = core::never.time_since_epoch().count();

/// Says why a value cannot be used; thrown and caught within this file.
struct BadValue {
  std::string message;
  std::string hint;
};

/// A value for messages, cut where it is long.
std::string shown(const ParsedJson& value) {
  constexpr std::size_t most = 40;
  std::string text = value.dump(-1, ' ', false, ParsedJson::error_handler_t::replace);
  if (text.size() > most) text = text.substr(0, most) + "…";
  return text;
}

const ParsedJson& member(const ParsedJson& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end()) throw BadValue{std::string("'") + name + "' is missing", {}};
  return *found;
}

std::int64_t integer_at(const ParsedJson& object, const char* name, std::int64_t least,
                        std::int64_t most) {
  const ParsedJson& value = member(object, name);
  const bool fits = value.is_number_integer() &&
                    (!value.is_number_unsigned() ||
                     value.get<std::uint64_t>() <= static_cast<std::uint64_t>(most)) &&
                    value.get<std::int64_t>() >= least && value.get<std::int64_t>() <= most;
  if (fits) return value.get<std::int64_t>();
  throw BadValue{
      std::string("'") + name + "' is " + shown(value),
      "expected an integer from " + std::to_string(least) + " to " + std::to_string(most)};
}

template <class Unsigned>
Unsigned whole(const ParsedJson& object, const char* name, std::int64_t least = 0,
               std::int64_t most = std::numeric_limits<Unsigned>::max()) {
  static_assert(sizeof(Unsigned) <= 4);
  return static_cast<Unsigned>(integer_at(object, name, least, most));
}

std::string text_at(const ParsedJson& object, const char* name) {
  const ParsedJson& value = member(object, name);
  if (!value.is_string()) {
    throw BadValue{std::string("'") + name + "' is " + shown(value), "expected text"};
  }
  return value.get<std::string>();
}

/// `object[name]` as the enumerator that is called so.
template <class Enum, std::size_t N>
Enum choice_at(const ParsedJson& object, const char* name,
               const std::array<std::string_view, N>& names) {
  const std::string word = text_at(object, name);
  if (const auto index = index_of(names, word)) return static_cast<Enum>(*index);
  throw BadValue{std::string("'") + name + "' is '" + word + "'", core::suggestion(word, names)};
}

core::Time time(const ParsedJson& object, const char* name) {
  return core::Time{core::Duration{integer_at(object, name, 0, latest)}};
}

/// For `visit_fields`.
struct EventReader {
  const ParsedJson& fact;

  template <std::unsigned_integral T>
  void field(const char* name, T& value, std::uint64_t least = 0,
             std::uint64_t most = std::numeric_limits<T>::max()) const {
    const auto limit = static_cast<std::int64_t>(std::min<std::uint64_t>(most, INT64_MAX));
    value = static_cast<T>(integer_at(fact, name, static_cast<std::int64_t>(least), limit));
  }
  void field(const char* name, core::Duration& value) const {
    value = core::Duration{integer_at(fact, name, 1, latest)};
  }
  void field(const char* name, core::Time& value) const { value = time(fact, name); }
  void field(const char* name, core::Credits& value) const {
    value = core::Credits::from_micro(integer_at(fact, name, INT64_MIN, INT64_MAX));
  }
  void field_unless_zero(const char* name, auto& value, std::uint64_t least = 0) const {
    if (fact.contains(name)) field(name, value, least);
  }
  void field_unless_zero(const char* name, core::Credits& value) const {
    if (fact.contains(name)) field(name, value);
  }
  template <class Enum>
  void choice(const char* name, Enum& value, const auto& names) const {
    value = choice_at<Enum>(fact, name, names);
  }
  void policy(const char* name, std::string_view& text) const {
    const auto set = scheduler::parse_policy_set(text_at(fact, name));
    if (!set) throw BadValue{set.error().message, set.error().hint};
    text = member(fact, name).get_ref<const std::string&>();
  }
};

/// What a job has to avoid; null if that is nothing.
std::shared_ptr<const std::vector<core::FaultDomain>> domains_of(const ParsedJson& fact) {
  const auto avoid = fact.find("avoid");
  if (avoid == fact.end()) return nullptr;
  if (!avoid->is_object()) throw BadValue{"'avoid' is " + shown(*avoid), "expected an object"};
  std::vector<core::FaultDomain> domains;
  for (const auto& [name, list] : avoid->items()) {
    const auto kind = index_of(domain_names, name);
    if (!kind) {
      throw BadValue{"'avoid' has an unknown member '" + name + "'",
                     core::suggestion(name, domain_names)};
    }
    if (!list.is_array()) {
      throw BadValue{"'" + name + "' is " + shown(list), "expected a list of numbers"};
    }
    for (const ParsedJson& number : list) {
      const ParsedJson wrapped{{name, number}};
      domains.push_back(
          {static_cast<core::DomainKind>(*kind), whole<std::uint32_t>(wrapped, name.c_str())});
    }
  }
  std::sort(domains.begin(), domains.end());  // the members of an object have no order
  return std::make_shared<const std::vector<core::FaultDomain>>(std::move(domains));
}

template <std::size_t I = 0>
scheduler::Fact read_fact(const ParsedJson& fact, std::size_t index) {
  if constexpr (I + 1 < std::variant_size_v<scheduler::Fact>) {
    if (index != I) return read_fact<I + 1>(fact, index);
  }
  std::variant_alternative_t<I, scheduler::Fact> read;
  const EventReader reader{fact};
  visit_fields(reader, read);
  return read;
}

LoggedStep read_step(const ParsedJson& step) {
  LoggedStep logged;
  logged.commands = whole<std::uint32_t>(step, "commands");
  logged.hash = text_at(step, "hash");
  const auto list = step.find("text");
  if (list == step.end()) return logged;
  if (!list->is_array()) throw BadValue{"'text' is " + shown(*list), "expected a list"};
  for (const ParsedJson& command : *list) {
    if (!command.is_string()) throw BadValue{"a command is " + shown(command), "expected text"};
    logged.text.push_back(command.get<std::string>());
  }
  return logged;
}

EventLogEnd read_end(const ParsedJson& end) {
  const ParsedJson& complete = member(end, "complete");
  if (!complete.is_boolean()) {
    throw BadValue{"'complete' is " + shown(complete), "expected true or false"};
  }
  return {.complete = complete.get<bool>(),
          .events = static_cast<std::uint64_t>(integer_at(end, "events", 0, INT64_MAX)),
          .steps = static_cast<std::uint64_t>(integer_at(end, "steps", 0, INT64_MAX)),
          .hash = text_at(end, "hash")};
}

/// The one member of a record that is not its time.
std::pair<std::string, const ParsedJson*> content_of(const ParsedJson& record) {
  if (!record.is_object())
    throw BadValue{"the line is not a JSON object", "a record looks like {\"t\":0,…}"};
  for (const auto& [name, value] : record.items()) {
    if (name == "t") continue;
    if (!value.is_object()) {
      throw BadValue{"'" + name + "' is " + shown(value), "expected an object"};
    }
    return {name, &value};
  }
  throw BadValue{"the record is empty", {}};
}

/// A parser without a limit would use memory in proportion to brackets, many times the file.
bool is_too_deep(std::string_view line) {
  int depth = 0;
  bool quoted = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    if (c == '"') quoted = !quoted;
    if (quoted && c == '\\') ++i;
    if (quoted) continue;
    if ((c == '{' || c == '[') && ++depth > deepest_nesting) return true;
    if (c == '}' || c == ']') --depth;
  }
  return false;
}

Error corrupt_log(std::string message, std::string hint, core::SourcePos where) {
  return {.code = ErrorCode::corrupt,
          .message = std::move(message),
          .hint = std::move(hint),
          .where = std::move(where)};
}

/// Parses JSON; the error's place has the column only.
Result<ParsedJson> parse_json(const std::string& line) {
  if (is_too_deep(line)) {
    return corrupt_log("the line is nested too deeply", "is this an event log?", {});
  }
  try {
    return ParsedJson::parse(line);
  } catch (const ParsedJson::parse_error& error) {
    const int column = static_cast<int>(std::min<std::size_t>(error.byte, INT32_MAX));
    return corrupt_log("the line is not valid JSON", "the file is corrupt or is not an event log",
                       {.file = {}, .line = 0, .column = column});
  }
}

}  // namespace

core::SourcePos EventLogReader::here(int column) const {
  const auto line = std::min<std::uint64_t>(lines_.number(), INT32_MAX);
  return {.file = path_, .line = static_cast<int>(line), .column = column};
}

Result<EventLogReader> EventLogReader::open(const std::string& path) {
  auto source = base::open_bytes(path);
  if (!source) return source.error();
  EventLogReader reader(base::LineReader(std::move(*source), longest_line), path);
  if (auto status = reader.read_header(); !status) return status.error();
  return reader;
}

Result<void> EventLogReader::read_header() {
  const Result<bool> found = lines_.next(line_);
  if (!found) return found.error();
  if (!*found)
    return corrupt_log("the file is empty", "an event log has at least a header", here(0));
  const Result<ParsedJson> header = parse_json(line_);
  try {
    if (!header || !header->is_object() ||
        header->value("schema", ParsedJson()) != event_log_schema) {
      return corrupt_log("the first line is not an event log header",
                         "expected {\"schema\":\"" + std::string(event_log_schema) + "\",…}",
                         here(1));
    }
    header_.policy = text_at(*header, "policy");
    header_.seed = static_cast<std::uint64_t>(integer_at(*header, "seed", 0, INT64_MAX));
    header_.commit = text_at(*header, "commit");
    if (header->contains("platform")) header_.platform = text_at(*header, "platform");
    if (header->contains("workload")) header_.workload = text_at(*header, "workload");
    header_.spreads_work = header->value("spread", ParsedJson()) == true;
    header_.draws_nodes = header->value("draws", ParsedJson()) == true;
    header_.draws_least_busy = header->value("least_busy", ParsedJson()) == true;
    header_.plans_by_count = header->value("plans_by_count", ParsedJson()) == true;
    if (header->contains("site")) {
      header_.site = site_of(member(*header, "site"));
      if (!header_.site) throw BadValue{"'site' is incomplete or has a value out of range", {}};
    }
  } catch (const BadValue& bad) {
    return corrupt_log("invalid header: " + bad.message, bad.hint, here(1));
  }
  return {};
}

Result<EventLogRecord> EventLogReader::parse(const std::string& line) {
  const Result<ParsedJson> parsed = parse_json(line);
  if (!parsed) {
    Error error = parsed.error();
    error.where = here(error.where.column);
    return error;
  }
  try {
    const auto [name, content] = content_of(*parsed);
    EventLogRecord record{.line = lines_.number(), .value = EventLogEnd{}};
    if (name == "end") {
      record.value = read_end(*content);
      return record;
    }
    const core::Time now = time(*parsed, "t");
    if (now < last_time_) {
      throw BadValue{"time goes backwards to " + std::to_string(now.time_since_epoch().count()),
                     "the previous line has a later time"};
    }
    last_time_ = now;
    if (name == "step") {
      LoggedStep step = read_step(*content);
      step.time = now;
      record.value = std::move(step);
    } else if (const auto index = index_of(fact_names, name)) {
      scheduler::Event event{now, read_fact(*content, *index)};
      if (auto* reloaded = std::get_if<scheduler::PolicyReloaded>(&event.fact)) {
        record.text = std::make_shared<const std::string>(reloaded->policies);
        reloaded->policies = *record.text;
      }
      if (auto* submitted = std::get_if<scheduler::JobSubmitted>(&event.fact)) {
        record.domains = domains_of(*content);
        if (record.domains) submitted->avoid = *record.domains;
      }
      record.value = event;
    } else {
      throw BadValue{"unknown record '" + name + "'", core::suggestion(name, fact_names)};
    }
    return record;
  } catch (const BadValue& bad) {
    return corrupt_log(bad.message, bad.hint, here(1));
  }
}

Result<std::optional<EventLogRecord>> EventLogReader::next() {
  const Result<bool> more = lines_.next(line_);
  if (!more) return more.error();
  if (!*more) return std::optional<EventLogRecord>();
  Result<EventLogRecord> record = parse(line_);
  if (record) return std::optional<EventLogRecord>(std::move(*record));
  if (lines_.line_was_ended()) return record.error();
  torn_ = true;
  return std::optional<EventLogRecord>();
}

}  // namespace nexa::formats
