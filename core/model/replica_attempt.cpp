#include "core/model/replica_attempt.hpp"

#include <array>
#include <charconv>
#include <system_error>

namespace nexa::core {

std::string to_text(const ReplicaAttempt& attempt) {
  return std::to_string(attempt.job.value) + '.' + std::to_string(attempt.replica.value) + '.' +
         std::to_string(attempt.attempt);
}

std::optional<ReplicaAttempt> parse_replica_attempt(std::string_view text) {
  std::array<std::uint32_t, 3> numbers{};
  const char* at = text.data();
  const char* const end = text.data() + text.size();
  for (std::uint32_t& number : numbers) {
    const auto read = std::from_chars(at, end, number);
    if (read.ec != std::errc{}) return std::nullopt;
    at = read.ptr;
    const bool is_last = &number == &numbers.back();
    if (is_last ? at != end : (at == end || *at++ != '.')) return std::nullopt;
  }
  const ReplicaAttempt attempt{JobId{numbers[0]}, ReplicaId{numbers[1]}, numbers[2]};
  // Numbers may have leading zeros.
  return to_text(attempt) == text ? std::optional(attempt) : std::nullopt;
}

}  // namespace nexa::core
