#pragma once

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>

namespace nexa::cli {

/// The document `{"schema": ..., LIST: [{"scenario": ..., ELEMENT: {...}}, ...]}`.
class DocumentList {
 public:
  DocumentList(std::string_view schema, std::string_view list, std::string_view element)
      : element_(element), text_(fmt::format("{{\"schema\":\"{}\",\"{}\":[", schema, list)) {}

  void add(const std::string& scenario, std::string_view document) {
    if (!std::exchange(is_first_, false)) text_ += ',';
    text_ += fmt::format(
        "{{\"scenario\":{},\"{}\":{}}}",
        nlohmann::json(scenario).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace),
        element_, document.substr(0, document.find_last_not_of('\n') + 1));
  }
  void print() { fmt::print("{}]}}\n", text_); }

 private:
  std::string_view element_;
  std::string text_;
  bool is_first_ = true;
};

}  // namespace nexa::cli
