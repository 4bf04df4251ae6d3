#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "formats/results/report.hpp"

namespace nexa::formats {

/// The data of a report as one JSON document (schema "nexa.report/1") that may stand inside an HTML
/// script element: it contains no '<'. Columns of numbers are strings "TYPE:BASE64" of
/// little-endian values, TYPE being u8, u16, u32, f32 or f64. The data must be consistent.
std::string report_json(const ReportData& data);

/// The part `gantt` of that document. The pages of studies have it, too.
nlohmann::ordered_json gantt_json(const ReportData& data);

/// A document as it may stand inside an HTML script element. Bytes that are not UTF-8 become
/// U+FFFD.
std::string text_for_page(const nlohmann::ordered_json& document);

nlohmann::ordered_json tables_json(const std::vector<ReportTable>& tables);

nlohmann::ordered_json site_page_json(const ReportSite& site);

}  // namespace nexa::formats
