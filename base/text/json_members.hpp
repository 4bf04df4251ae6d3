#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

// Optional members of a JSON object. For required ones, with errors, use `JsonRecord`.

namespace nexa::base {

/// Empty where the member is missing or of another kind.
std::string text_in(const nlohmann::ordered_json& object, const char* name);
std::optional<std::int64_t> number_in(const nlohmann::ordered_json& object, const char* name);
bool flag_in(const nlohmann::ordered_json& object, const char* name);
/// The member; null where it is missing.
const nlohmann::ordered_json& member(const nlohmann::ordered_json& object, const char* name);

}  // namespace nexa::base
