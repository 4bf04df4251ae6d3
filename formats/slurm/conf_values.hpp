#pragma once

#include <fmt/format.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/text/loose_text.hpp"
#include "base/text/source.hpp"
#include "formats/slurm/conf_lines.hpp"
#include "formats/slurm/slurm_conf.hpp"

/// For the parts of the reader of slurm.conf.
namespace nexa::formats {

/// Where the lines that are added to a file come from, in messages.
inline constexpr const char* settings_file = "settings";

/// The pairs of one node, one partition or the whole cluster; of equal keys the last counts. The
/// first value that cannot be read is kept in `error`.
class ConfValues {
 public:
  ConfValues(const ConfLine& pairs, std::optional<core::Error>& error)
      : pairs_(pairs), error_(error) {}

  [[nodiscard]] const ConfPair* find(std::string_view key) const {
    const ConfPair* last = nullptr;
    for (const ConfPair& pair : pairs_) {
      if (!base::same_letters(pair.key, key)) continue;
      pair.note_read();
      last = &pair;
    }
    return last;
  }
  /// In lower case.
  [[nodiscard]] std::string word(std::string_view key) const {
    return find(key) == nullptr ? "" : base::lower_case(find(key)->value);
  }
  [[nodiscard]] bool is_yes(std::string_view key) const {
    return word(key) == "yes" || word(key) == "true" || word(key) == "1";
  }
  /// The parts between commas, in lower case.
  [[nodiscard]] std::vector<std::string> words(std::string_view key) const {
    std::vector<std::string> parts;
    const std::string list = word(key);
    for (std::string_view rest = list; !rest.empty();)
      parts.emplace_back(base::take_until(rest, ','));
    return parts;
  }

  template <class Parse>
  auto value(std::string_view key, Parse parse, std::string_view expected) const
      -> decltype(parse("")) {
    const ConfPair* const pair = find(key);
    if (pair == nullptr) return std::nullopt;
    const auto parsed = parse(pair->value);
    if (!parsed) {
      fail(*pair, fmt::format("{} is {}, but must be {}", pair->key, base::in_quotes(pair->value),
                              expected));
    }
    return parsed;
  }
  [[nodiscard]] std::optional<std::uint32_t> number(std::string_view key) const {
    const bool is_unlimited = word(key) == "unlimited" || word(key) == "infinite";
    return is_unlimited ? UINT32_MAX : value(key, base::whole_number_in, "a whole number");
  }
  [[nodiscard]] std::optional<core::Duration> duration(std::string_view key) const {
    if (word(key) == "-1") return unlimited_time;
    return value(key, parse_slurm_duration, "minutes, HH:MM:SS or D-HH:MM:SS");
  }

  void fail(const ConfPair& pair, std::string message, std::string hint = {}) const {
    if (!error_) {
      error_ = core::make_error(core::ErrorCode::corrupt, std::move(message), std::move(hint),
                                pair.where);
    }
  }
  /// Lists those of these keys, separated by blanks, that are set to anything but "off".
  void list_not_modelled(std::string_view keys, const std::string& prefix, SlurmConf& conf) const;
  /// Lists each word of the value that is not among `known`, which are separated by blanks.
  void list_other_words(std::string_view key, std::string_view known, const std::string& prefix,
                        SlurmConf& conf) const;
  [[nodiscard]] MemoryDefault memory_default(const MemoryDefault& otherwise) const;
  [[nodiscard]] std::optional<TresWeights> weights(std::string_view key, SlurmConf& conf) const;

 private:
  const ConfLine& pairs_;
  std::optional<core::Error>& error_;
};

/// Reads the settings of the whole cluster.
void read_cluster_settings(const ConfValues& values, const ConfLine& pairs, SlurmConf& conf);

}  // namespace nexa::formats
