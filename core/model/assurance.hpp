#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace nexa::core {

enum class AssuranceLevel : std::uint8_t {
  compared,     ///< independent results agree with it; the only level that is called verified
  node_record,  ///< accepted because its node is established or trusted
  unverified,
  partly,  ///< as `compared`, but some values could be neither confirmed nor disputed
};
inline constexpr std::array<std::string_view, 4> assurance_level_names{"compared", "node_record",
                                                                       "unverified", "partly"};

/// How far a result was verified.
struct Assurance {
  AssuranceLevel level = AssuranceLevel::unverified;
  std::uint32_t compared_with = 0;  ///< other, independent results that agree with it
  bool partial = false;             ///< compared, except for parts that the job excludes
  std::string reason{};             ///< why it is unverified; may be empty

  [[nodiscard]] bool is_verified() const { return level == AssuranceLevel::compared; }
  [[nodiscard]] bool is_partly() const { return level == AssuranceLevel::partly; }
  [[nodiscard]] std::string_view level_name() const {
    return assurance_level_names.at(static_cast<std::size_t>(level));
  }
  friend bool operator==(const Assurance&, const Assurance&) = default;
};

}  // namespace nexa::core
