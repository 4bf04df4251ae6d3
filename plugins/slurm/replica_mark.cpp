// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/replica_mark.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <system_error>
#include <utility>

#include "core/bytes/hex.hpp"
#include "plugins/slurm/list_text.hpp"

namespace nexa::slurm {
namespace {

constexpr std::string_view mark_prefix = "nexapod:replica=";
constexpr std::string_view apart_prefix = ";apart=";
constexpr std::string_view of_prefix = ";of=";
constexpr std::string_view failed_prefix = ";failed=";
constexpr std::string_view ranking_prefix = ";ranking=";
constexpr std::size_t nexad_digits = 8;
constexpr std::array<std::pair<std::string_view, FaultDomainKind>, 4> domain_words{
    {{"machine", machine}, {"owner", owner}, {"rack", rack}, {"site", site}}};

bool take_prefix(std::string_view& text, std::string_view prefix) {
  if (text.substr(0, prefix.size()) != prefix) return false;
  text.remove_prefix(prefix.size());
  return true;
}

std::optional<std::vector<std::uint32_t>> parse_numbers(std::string_view list) {
  std::vector<std::uint32_t> numbers;
  while (!list.empty()) {
    const std::string_view word = take_part(list, ',');
    std::uint32_t& number = numbers.emplace_back();
    const char* const end = word.data() + word.size();
    const auto [stop, error] = std::from_chars(word.data(), end, number);
    if (error != std::errc{} || stop != end) return std::nullopt;
  }
  return numbers;
}

}  // namespace

std::uint8_t fault_domain_kind(std::string_view word) {
  for (const auto& [name, kind] : domain_words) {
    if (name == word) return kind;
  }
  return 0;
}

std::string to_text(const ReplicaMark& mark) {
  std::string text = std::string(mark_prefix) + to_text(mark.key) + std::string(apart_prefix);
  bool is_first = true;
  for (const auto& [name, kind] : domain_words) {
    if ((mark.apart & kind) == 0) continue;
    if (!std::exchange(is_first, false)) text += ',';
    text += name;
  }
  text += of_prefix;
  for (int shift = 28; shift >= 0; shift -= 4) text += core::hex_digits[(mark.of >> shift) & 15U];
  for (const std::uint32_t& replica : mark.failed) {
    text += &replica == &mark.failed.front() ? failed_prefix : ",";
    text += std::to_string(replica);
  }
  if (!mark.ranking.empty()) text.append(ranking_prefix).append(mark.ranking);
  return text;
}

std::optional<ReplicaMark> parse_replica_mark(std::string_view admin_comment) {
  if (!take_prefix(admin_comment, mark_prefix)) return std::nullopt;
  const auto key = core::parse_replica_attempt(take_part(admin_comment, ';'));
  if (!key || !take_prefix(admin_comment, apart_prefix.substr(1))) return std::nullopt;
  std::string_view apart = take_part(admin_comment, ';');
  if (!take_prefix(admin_comment, of_prefix.substr(1))) return std::nullopt;
  const auto of = parse_nexad(admin_comment.substr(0, admin_comment.find(';')));
  if (!of) return std::nullopt;
  ReplicaMark mark{*key, 0, *of};
  admin_comment.remove_prefix(std::min(nexad_digits, admin_comment.size()));
  if (const auto at = admin_comment.find(ranking_prefix); at != std::string_view::npos) {
    mark.ranking = admin_comment.substr(at + ranking_prefix.size());
    admin_comment = admin_comment.substr(0, at);
  }
  if (!admin_comment.empty()) {
    if (!take_prefix(admin_comment, failed_prefix)) return std::nullopt;
    auto failed = parse_numbers(admin_comment);
    if (!failed || failed->empty()) return std::nullopt;
    mark.failed = std::move(*failed);
  }
  while (!apart.empty()) {
    const std::uint8_t kind = fault_domain_kind(take_part(apart, ','));
    if (kind == 0) return std::nullopt;
    mark.apart = static_cast<std::uint8_t>(mark.apart | kind);
  }
  return mark;
}

std::optional<std::uint32_t> parse_nexad(std::string_view text) {
  if (text.size() != nexad_digits ||
      text.find_first_not_of(core::hex_digits) != std::string_view::npos) {
    return std::nullopt;
  }
  std::uint32_t nexad = 0;
  std::from_chars(text.data(), text.data() + text.size(), nexad, 16);
  return nexad;
}

}  // namespace nexa::slurm
