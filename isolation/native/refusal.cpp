#include "isolation/native/refusal.hpp"

#include "isolation/native/records.hpp"

namespace nexa::isolation::native {

void record_refusal(const Stage& stage, std::uint32_t replica, const Refusal& refusal) {
  append_record(stage.refusals(replica), static_cast<char>(refusal.kind) + refusal.text);
}

std::optional<Refusal> first_refusal(const Stage& stage, std::uint32_t replica) {
  for (const std::string& record : read_records(stage.refusals(replica))) {
    if (!record.empty()) return Refusal{static_cast<Refusal::Kind>(record[0]), record.substr(1)};
  }
  return std::nullopt;
}

std::string writable_option(const std::string& path) {
  const char* quote = path.find('\'') == std::string::npos ? "'" : "\"";
  if (path.find_first_of(" \t\"'#&()*;<>?[\\`|") == std::string::npos) quote = "";
  return "--nexa-writable=" + (quote + path) + quote;
}

}  // namespace nexa::isolation::native
