#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/yaml/document.hpp"

// Changes to YAML files that people have written.

namespace nexa::cli {

/// The keys of a mapping, each with its value in flow style, which is also JSON.
using FlowKeys = std::vector<std::pair<std::string, std::string>>;

FlowKeys flow_keys(const base::YamlNode& mapping);
/// An empty value removes the key.
void set_flow_key(FlowKeys& keys, const std::string& key, const std::string& value);

/// The whole document with another value for a top-level key. It loses its comments.
std::string with_top_key(const base::YamlDocument& document, const std::string& key,
                         const std::string& value);

/// Replaces each item of the top-level list `key` by any number of mappings. In block style, the
/// other lines and the comments stay. Otherwise it is written as by `with_top_key`.
std::string with_list_items(const base::YamlDocument& document, const std::string& key,
                            const std::vector<std::vector<FlowKeys>>& items);

}  // namespace nexa::cli
