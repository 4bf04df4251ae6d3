#include "formats/config/site_fields.hpp"

#include "base/yaml/table.hpp"

namespace nexa::formats {

base::Codec<SiteSource> site_codec() {
  constexpr std::size_t most_settings = 10'000;
  const auto file = [] { return base::located(base::text("a file name")); };
  base::Table<SiteSource> table("a mapping that describes a Slurm site");
  table
      .optional("associations", &SiteSource::associations, file(),
                "output of 'sacctmgr --parsable2 show association'; default: all have one share")
      .optional("qos", &SiteSource::qos, file(), "output of 'sacctmgr --parsable2 show qos'")
      .optional("reservations", &SiteSource::reservations, file(),
                "output of 'scontrol show reservation'")
      .optional(
          "usage", &SiteSource::usage, file(),
          "output of sacct for the time before the period; its jobs count only as fair-share usage")
      .optional(
          "settings", &SiteSource::settings,
          base::list_of(base::text("a line of slurm.conf"), "a list of lines", {0, most_settings}),
          "lines that are added to slurm.conf and override it");
  return table.codec();
}

base::Codec<CsvColumns> csv_columns_codec() {
  base::Table<CsvColumns> table("a mapping from meanings to column names");
  for (const CsvMeaning& meaning : csv_meanings) {
    table.optional(std::string(meaning.key), meaning.member, base::text("a column name, or none"),
                   std::string(meaning.doc));
  }
  return table.codec();
}

}  // namespace nexa::formats
