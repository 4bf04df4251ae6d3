#include "daemon/state/job_family.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "base/crypto/sha256.hpp"

namespace nexa::daemon {
namespace {

/// A hash of a sequence of texts.
class FamilyHash {
 public:
  void add(std::string_view text) {
    stream_.add(std::to_string(text.size()) + ':');
    stream_.add(text);
  }
  template <class Texts>
  void add_all(const Texts& texts) {
    add(std::to_string(texts.size()));
    for (const auto& text : texts) add(text);
  }
  template <class Number>
  Number nonzero() {
    const core::Digest digest = stream_.finish();
    Number number = 0;
    for (std::size_t i = 0; i < sizeof number; ++i) number = number << 8U | digest.bytes.at(i);
    return std::max(number, Number{1});
  }

 private:
  base::Sha256Stream stream_;
};

std::string_view last_path_part(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

bool has_source_extension(std::string_view name) {
  constexpr std::array extensions{".py", ".ipynb", ".R",   ".r",    ".Rmd", ".sh",  ".bash", ".jl",
                                  ".m",  ".pl",    ".rb",  ".js",   ".lua", ".tcl", ".awk",  ".c",
                                  ".cc", ".cpp",   ".cu",  ".h",    ".hpp", ".f",   ".f90",  ".F90",
                                  ".go", ".rs",    ".jar", ".java", ".so"};
  return std::any_of(extensions.begin(), extensions.end(),
                     [&](std::string_view extension) { return name.ends_with(extension); });
}

bool is_interpreter(std::string_view word) {
  constexpr std::array<std::string_view, 12> names{"python", "Rscript", "julia", "perl",
                                                   "ruby",   "node",    "lua",   "octave",
                                                   "tclsh",  "sh",      "bash",  "awk"};
  std::string_view name = last_path_part(word);
  name = name.substr(0, name.find_last_not_of("0123456789.") + 1);  // python3.11
  return std::find(names.begin(), names.end(), name) != names.end();
}

/// The file names that follow an interpreter and its options.
std::set<std::string_view> interpreted_files(const core::JobDescription& job) {
  std::set<std::string_view> files;
  bool follows = false;
  const auto scan = [&](std::string_view text) {
    while (!text.empty()) {
      const std::string_view word = text.substr(0, text.find_first_of(" \t\r\n\"';|&()"));
      text.remove_prefix(std::min(word.size() + 1, text.size()));
      if (word.empty() || word.starts_with('-')) continue;
      if (follows) files.insert(last_path_part(word));
      follows = is_interpreter(word);
    }
  };
  for (const std::string& argument : job.command) scan(argument);
  scan(job.script);
  return files;
}

}  // namespace

validator::ProgramId program_of(const core::JobDescription& job) {
  FamilyHash hash;
  hash.add_all(job.command);
  hash.add(job.script);
  hash.add(job.container ? job.container->image : std::string());
  if (!job.software.empty()) hash.add_all(job.software);
  hash.add(std::to_string(job.outputs.size()));
  for (const core::JobOutput& output : job.outputs) {
    hash.add(output.path);
    hash.add(output.comparator);
    hash.add(!output.compare ? "delivered" : output.unpack ? "unpacked" : "compared");
    hash.add_all(output.ignore_lines);
    if (!output.print.empty()) hash.add(output.print);
  }
  const std::set<std::string_view> interpreted = interpreted_files(job);
  std::map<std::string_view, core::Digest> code;
  for (const core::JobInput& input : job.inputs) {
    const bool is_code = input.executable || has_source_extension(input.name) ||
                         interpreted.contains(last_path_part(input.name));
    if (is_code) code.emplace(input.name, input.sha256.value_or(core::Digest{}));
  }
  for (const auto& [name, digest] : code) {
    hash.add(name);
    hash.add(core::to_hex(digest));
  }
  return validator::ProgramId{hash.nonzero<std::uint64_t>()};
}

std::uint32_t symptom_of(const ReplicaLost& lost) {
  FamilyHash hash;
  hash.add(lost.how);
  hash.add(std::to_string(lost.exit_status));
  return hash.nonzero<std::uint32_t>();
}

}  // namespace nexa::daemon
