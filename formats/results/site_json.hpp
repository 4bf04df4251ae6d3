#pragma once

#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "core/model/site.hpp"

namespace nexa::formats {

/// The member `site` of an event log's header.
std::string site_json(const core::Site& site);

/// Null if a member is missing or out of range.
std::shared_ptr<const core::Site> site_of(const nlohmann::json& json);

}  // namespace nexa::formats
