#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/yaml/table.hpp"
#include "formats/config/tier_file.hpp"
#include "formats/fields/field_helpers.hpp"

// The keys with which a cluster file or a platform defines its own tiers.

namespace nexa::formats {

struct SiteCatalog {
  std::optional<base::Located<std::string>> catalog;
  std::optional<std::vector<tier::Tier>> tiers;
  std::optional<std::vector<tier::Capability>> capabilities;
};

base::Codec<std::vector<tier::Tier>> tier_list_codec();
base::Codec<std::vector<tier::Capability>> capability_list_codec();

template <class Fields>
void add_catalog_keys(base::Table<Fields>& table) {
  table
      .optional(
          "catalog", inherited<Fields>(&SiteCatalog::catalog),
          base::located(base::text("a file name")),
          "file with the tier catalogue, relative to this file; default: the built-in catalogue")
      .optional("tiers", inherited<Fields>(&SiteCatalog::tiers), tier_list_codec(),
                "tiers, lowest first, in place of the catalogue's")
      .optional("capabilities", inherited<Fields>(&SiteCatalog::capabilities),
                capability_list_codec(), "capabilities, in place of the catalogue's");
}

/// `source` is the file that `catalog` names, if any. Nothing after an error.
std::optional<tier::Catalog> catalog_of(const SiteCatalog& keys, const base::SourcePtr& source,
                                        tier::Catalog otherwise, const base::Cursor& root);

}  // namespace nexa::formats
