#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "formats/config/credit_fields.hpp"
#include "formats/config/key_places.hpp"
#include "formats/config/policy_text.hpp"
#include "formats/config/validation_fields.hpp"

namespace nexa::formats {

// A policy file may have the sections `validation` and `credits` of a cluster file, so that one
// file holds all that a study has tuned. Its keys replace those of the file that names it.

/// The keys that the policy's file sets; none for a policy that is no file.
KeyPlaces policy_keys(const PolicyText& policy);

struct ClusterFile;
/// Whether the rates in effect were given by the tiers' names, and not by their positions.
bool has_named_rates(const ClusterFile& cluster);

/// Decodes the policy's sections over these.
void apply_sections(const PolicyText& policy, ValidationSource& validation, CreditSource& credits,
                    base::Diagnostics& diagnostics);

/// The same for a scenario, which gets a section if the policy has it.
void apply_sections(const PolicyText& policy, std::optional<ValidationSource>& validation,
                    std::optional<CreditSource>& credits, base::Diagnostics& diagnostics);

/// Reports what is wrong with the sections in any cluster, and returns the credits that they set.
CreditSource check_sections(const PolicyText& policy, base::Diagnostics& diagnostics);

/// The sections as YAML, with the defaults too, so that no key of a cluster file stays in force.
/// Only `distinct` is left to the cluster unless it was written, since it depends on the owners.
std::string policy_sections_yaml(ValidationSource validation,
                                 const std::optional<CreditSource>& credits);

/// JSON Schema of a policy file.
std::string policy_json_schema();

}  // namespace nexa::formats
