#include "verify/judge/pdf_dates.hpp"

#include <re2/re2.h>

#include <fstream>

#include "base/os/read_file.hpp"

namespace nexa::verify::judge {
namespace {

/// Empty for any other file.
std::string undated_pdf(const std::string& path) {
  constexpr std::size_t largest = std::size_t{256} << 20;
  static const RE2 stamp(
      R"(/(Creation|Mod)Date ?\(D:[-+\dZ']*\)|/ID ?\[( ?<[[:xdigit:]]+>){2} ?\])", RE2::Latin1);
  std::string start(5, '\0');
  std::ifstream(path).read(start.data(), std::ssize(start));
  if (start != "%PDF-") return {};
  std::string bytes = base::read_file(path, largest).value_or(std::string());
  RE2::GlobalReplace(&bytes, stamp, "/");
  return bytes;
}

}  // namespace

bool are_equal_pdfs(const std::string& first, const std::string& second) {
  const std::string bytes = undated_pdf(first);
  return !bytes.empty() && bytes == undated_pdf(second);
}

}  // namespace nexa::verify::judge
