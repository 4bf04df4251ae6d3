#include "validator/compare/comparator.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "core/assert.hpp"
#include "core/bytes/hex.hpp"
#include "core/suggest.hpp"
#include "validator/compare/path_pattern.hpp"

namespace nexa::validator::compare {

namespace {

using core::Result;

template <class Kind>
constexpr bool has_rules = requires(Kind kind) {
  kind.rules;
};

/// Parameters of whatever kind, without its rules.
template <class Kind>
const auto& table_of(const Kind& kind) {
  if constexpr (has_rules<Kind>) {
    return kind.everywhere;
  } else {
    return kind;
  }
}

template <class Kind>
ComparatorInfo info_of(std::string_view name, std::string_view doc, std::string_view example) {
  using Table = std::remove_cvref_t<decltype(table_of(Kind{}))>;
  // Version 2 of these two respects the cells of a text, and reads complex and Fortran numbers.
  const bool reads_text =
      std::is_same_v<Kind, UlpParameters> || std::is_same_v<Kind, AbsRelParameters>;
  return {.name = name,
          .version = reads_text ? 2U : 1U,
          .doc = doc,
          .fields = core::describe_fields<Table>(),
          .has_rules = has_rules<Kind>,
          .example = example};
}

/// Rules start at a plus before a slash, which no number contains.
constexpr std::string_view rule_mark = "+/";

std::string joined(const std::vector<core::ParameterText>& fields) {
  std::string text;
  for (const auto& [name, value] : fields) text += (text.empty() ? "" : ",") + name + '=' + value;
  return text;
}

Result<std::string> unescaped(std::string_view text) {
  std::string pattern;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      pattern += text[i];
      continue;
    }
    unsigned code = 0;
    const char* const begin = text.data() + i + 1;
    const char* const end = begin + std::min<std::size_t>(2, text.size() - i - 1);
    const auto [stop, status] = std::from_chars(begin, end, code, 16);
    if (status != std::errc{} || stop != begin + 2) {
      return invalid("the pattern '" + std::string(text) +
                         "' has a '%' that is not followed by two hexadecimal digits",
                     "write %25 for a percent sign");
    }
    pattern += static_cast<char>(code);
    i += 2;
  }
  return pattern;
}

/// Splits `name=value,name=value`; empty text has no parameters.
Result<std::vector<core::ParameterText>> split_fields(std::string_view text,
                                                      std::string_view owner) {
  std::vector<core::ParameterText> fields;
  bool more = !text.empty();
  while (more) {
    const std::size_t comma = text.find(',');
    const std::string_view part = text.substr(0, comma);
    more = comma != std::string_view::npos;
    if (more) text.remove_prefix(comma + 1);
    const std::size_t equals = part.find('=');
    if (equals == std::string_view::npos) {
      return invalid(std::string(owner) + " has a malformed parameter '" + std::string(part) + "'",
                     "write parameters as name=value, separated by commas");
    }
    const std::string name(part.substr(0, equals));
    const auto is_same = [&](const core::ParameterText& other) { return other.first == name; };
    if (std::any_of(fields.begin(), fields.end(), is_same)) {
      return invalid("parameter '" + name + "' of " + std::string(owner) + " is given twice",
                     "keep one of the two values");
    }
    fields.emplace_back(name, part.substr(equals + 1));
  }
  return fields;
}

template <class Rule>
Result<Rule> parse_rule(std::string_view text, const decltype(Rule::parameters)& everywhere) {
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos) {
    return invalid("the rule '" + std::string(text) + "' changes no parameter",
                   "write it as +/PATTERN:name=value");
  }
  const std::string owner = "the rule '" + std::string(text.substr(0, colon)) + "'";
  Result<std::string> pattern = unescaped(text.substr(0, colon));
  if (!pattern) return pattern.error();
  const auto fields = split_fields(text.substr(colon + 1), owner);
  if (!fields) return fields.error();
  Rule rule{.pattern = std::move(*pattern), .parameters = everywhere};
  if (auto status = core::set_parameters(rule.parameters, owner, *fields); !status)
    return status.error();
  return rule;
}

template <class Kind>
Result<void> parse_rules(std::string_view text, Kind& parameters) {
  while (!text.empty()) {
    text.remove_prefix(1);  // the plus
    const std::size_t end = text.find(rule_mark);
    auto rule = parse_rule<typename decltype(Kind::rules)::value_type>(text.substr(0, end),
                                                                       parameters.everywhere);
    if (!rule) return rule.error();
    parameters.rules.push_back(std::move(*rule));
    text.remove_prefix(end == std::string_view::npos ? text.size() : end);
  }
  return {};
}

Result<void> check(const ScriptParameters& script) {
  if (!script.path.empty()) return {};
  return invalid("comparator 'script' requires a program",
                 "add path=FILE, such as script:path=checker.sh");
}

Result<void> check(const EnsembleParameters& ensemble) {
  if (ensemble.summary.empty()) {
    return invalid("comparator 'ensemble' requires a summary of trusted runs",
                   "add summary=FILE, which 'nexa result ensemble' writes");
  }
  if (ensemble.fail_pcs > ensemble.pcs) {
    return invalid("'fail_pcs' is " + std::to_string(ensemble.fail_pcs) + ", more than 'pcs', " +
                       std::to_string(ensemble.pcs) + ", so the test could never fail",
                   "set 'fail_pcs' to at most 'pcs'");
  }
  return {};
}

template <class Kind>
Result<void> check(const Kind&) {
  return {};
}

template <class Kind>
Result<Comparator> parse_kind(std::string_view name, std::string_view rest) {
  const std::string owner = "comparator '" + std::string(name) + "'";
  Kind kind;
  std::size_t end = std::string_view::npos;
  if constexpr (has_rules<Kind>) {
    end = rest.find(rule_mark);
  } else if (rest.starts_with(rule_mark)) {
    return invalid(owner + " does not support rules for parts of a result",
                   "comparator 'hdf5' supports rules, and so does 'content'");
  }
  std::string_view head = rest.substr(0, end);
  const std::string_view rules = end == std::string_view::npos ? "" : rest.substr(end);
  if (head.starts_with(':')) head.remove_prefix(1);
  const auto fields = split_fields(head, owner);
  if (!fields) return fields.error();
  Result<void> status;
  if constexpr (has_rules<Kind>) {
    status = core::set_parameters(kind.everywhere, owner, *fields);
    if (status) status = parse_rules(rules, kind);
  } else {
    status = core::set_parameters(kind, owner, *fields);
  }
  if (status) status = check(kind);
  if (!status) return status.error();
  return Comparator(std::move(kind));
}

template <std::size_t... Index>
Result<Comparator> parse_as(std::size_t kind, std::string_view name, std::string_view rest,
                            std::index_sequence<Index...>) {
  using Parse = Result<Comparator> (*)(std::string_view, std::string_view);
  static constexpr std::array<Parse, sizeof...(Index)> parsers{
      &parse_kind<std::variant_alternative_t<Index, Comparator>>...};
  return parsers[kind](name, rest);
}

void append_u32(std::string& bytes, std::size_t value) {
  for (int shift = 24; shift >= 0; shift -= 8) bytes += static_cast<char>(value >> shift & 0xffU);
}

void append_text(std::string& bytes, std::string_view text) {
  append_u32(bytes, text.size());
  bytes += text;
}

/// All parameters as text; with `files`, those that name a file too.
std::string parameters_text(const Comparator& comparator, bool files) {
  std::vector<core::ParameterText> texts =
      std::visit([](const auto& kind) { return core::field_texts(table_of(kind)); }, comparator);
  const std::vector<core::FieldInfo> infos = all_comparators()[comparator.index()].fields;
  NEXA_ASSERT(infos.size() == texts.size(), "texts and descriptions come from one table");
  std::vector<core::ParameterText> kept;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (files || infos[i].kind != core::FieldKind::file) kept.push_back(std::move(texts[i]));
  }
  std::string text = joined(kept);
  const auto add_rules = [&text]<class Kind>(const Kind& kind) {
    if constexpr (has_rules<Kind>) {
      for (const auto& rule : kind.rules) {
        text +=
            '+' + escaped_pattern(rule.pattern) + ':' + joined(core::field_texts(rule.parameters));
      }
    }
  };
  std::visit(add_rules, comparator);
  return text;
}

}  // namespace

std::string escaped_pattern(std::string_view pattern) {
  std::string text;
  for (const char c : pattern) {
    const auto code = static_cast<unsigned char>(c);
    if (code > ' ' && code < 127 && std::string_view("%:+,=").find(c) == std::string_view::npos) {
      text += c;
    } else {
      core::append_hex(text += '%', code);
    }
  }
  return text;
}

const PartParameters& ContentParameters::at(std::string_view path) const {
  const auto rule = std::find_if(rules.rbegin(), rules.rend(), [path](const PartRule& one) {
    return matches_path(path, one.pattern);
  });
  return rule == rules.rend() ? everywhere : rule->parameters;
}

const DatasetParameters& Hdf5Parameters::at(std::string_view path, std::size_t* rule) const {
  std::size_t found = rules.size();
  for (std::size_t i = rules.size(); i > 0 && found == rules.size(); --i) {
    if (matches_path(path, rules[i - 1].pattern)) found = i - 1;
  }
  if (rule != nullptr) *rule = found;
  return found == rules.size() ? everywhere : rules[found].parameters;
}

std::vector<ComparatorInfo> all_comparators() {
  return {
      info_of<ExactParameters>("exact", "byte for byte", "exact"),
      info_of<UlpParameters>("ulp", "numbers within a given number of units in the last place",
                             "ulp:ulps=8,format=f64"),
      info_of<AbsRelParameters>("absrel", "numbers within an absolute or relative tolerance",
                                "absrel:rtol=1e-6,atol=1e-12"),
      info_of<Hdf5Parameters>(
          "hdf5", "HDF5 files: exact names, types and shapes; numbers within a tolerance",
          "hdf5:rtol=1e-6+/log/**:check=presence"),
      info_of<ScriptParameters>("script", "a user-supplied program, run in a sandbox",
                                "script:path=checker.sh,wall=10"),
      info_of<EnsembleParameters>("ensemble",
                                  "statistical consistency with an ensemble of trusted runs",
                                  "ensemble:summary=trusted.json"),
      info_of<ContentParameters>(
          "content",
          "NetCDF, FITS, HDF5, NumPy, safetensors, SQLite, xlsx, archives and text, without dates",
          "content:rtol=1e-12,rtol32=1e-5")};
}

Result<Comparator> parse_comparator(std::string_view text) {
  const std::string_view name = text.substr(0, text.find_first_of(":+"));
  const std::vector<ComparatorInfo> known = all_comparators();
  std::vector<std::string_view> names;
  for (std::size_t kind = 0; kind < known.size(); ++kind) {
    names.push_back(known[kind].name);
    if (name != known[kind].name) continue;
    return parse_as(kind, name, text.substr(name.size()),
                    std::make_index_sequence<std::variant_size_v<Comparator>>{});
  }
  return invalid("unknown comparator '" + std::string(name) + "'", core::suggestion(name, names));
}

std::string to_text(const Comparator& comparator) {
  const std::string parameters = parameters_text(comparator, true);
  const std::string name(all_comparators()[comparator.index()].name);
  return parameters.empty() ? name : name + ':' + parameters;
}

ComparatorIdentity identify(const Comparator& comparator, core::Sha256 sha256,
                            const std::optional<core::Digest>& file) {
  const bool uses_file = std::holds_alternative<ScriptParameters>(comparator) ||
                         std::holds_alternative<EnsembleParameters>(comparator);
  NEXA_ASSERT(uses_file == file.has_value(), "the digest of the comparator's own file is needed");
  const ComparatorInfo info = all_comparators()[comparator.index()];
  ComparatorIdentity identity{.name = std::string(info.name),
                              .version = info.version,
                              .parameters = parameters_text(comparator, false),
                              .digest = {}};
  std::string bytes("nexapod/comparator/v1");
  bytes += '\0';
  append_text(bytes, identity.name);
  append_u32(bytes, identity.version);
  append_text(bytes, identity.parameters);
  append_u32(bytes, file ? file->bytes.size() : 0);
  if (file) bytes.append(file->bytes.begin(), file->bytes.end());
  identity.digest = core::hash(sha256, {core::bytes_of(bytes)});
  return identity;
}

}  // namespace nexa::validator::compare
