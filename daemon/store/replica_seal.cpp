#include "daemon/store/replica_seal.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <ranges>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "base/text/hex.hpp"
#include "base/tree/output_tree.hpp"
#include "core/bytes/hex.hpp"
#include "daemon/store/checked_file.hpp"
#include "worker/replica_folder.hpp"

namespace nexa::daemon {
namespace {

/// Leaves out what is missing or cannot be hashed.
std::string seal_text_of(const std::string& directory) {
  std::string text;
  const auto add = [&](const char* name, const core::Result<core::Digest>& digest) {
    if (digest) text += core::to_hex(*digest) + ' ' + name + '\n';
  };
  for (const char* const name : sealed_files) add(name, base::sha256_file(directory + '/' + name));
  add("outputs", digest_of_outputs(directory + "/outputs"));
  return text;
}

}  // namespace

core::Result<void> seal_replica(const std::string& directory) {
  const std::string path = directory + '/' + seal_file;
  if (::access(path.c_str(), F_OK) == 0) return {};
  return worker::write_record(path, checked_text(seal_text_of(directory)));
}

core::Result<ReplicaSeal> parse_seal(std::string_view bytes, const std::string& path) {
  ReplicaSeal seal;
  for (const auto part : std::views::split(bytes, '\n')) {
    const std::string_view line(part);
    if (line.empty()) continue;
    const std::size_t space = line.find(' ');
    const auto digest = base::digest_of_hex(line.substr(0, space));
    if (!digest) return damage_in(path, "the list of checksums is damaged");
    seal.emplace(line.substr(space + 1), *digest);
  }
  return seal;
}

bool matches_seal(const std::string& directory) {
  const auto text = read_checked_file(directory + '/' + seal_file, 4096);
  return text ? *text == seal_text_of(directory) : text.error().code == core::ErrorCode::not_found;
}

bool log_matches_seal(const std::string& directory) {
  const auto text = read_checked_file(directory + '/' + seal_file, 4096);
  if (!text) return text.error().code == core::ErrorCode::not_found;
  return std::ranges::all_of(std::array{"stdout", "stderr", "run-notes"}, [&](const char* name) {
    const auto digest = base::sha256_file(directory + '/' + name);
    return digest ? text->contains(core::to_hex(*digest) + ' ' + name + '\n')
                  : digest.error().code == core::ErrorCode::not_found;
  });
}

core::Result<core::Digest> digest_of_outputs(const std::string& directory) {
  const auto tree = base::hash_tree(directory, {"."});
  if (!tree) return tree.error();
  return tree->digest;
}

core::Result<core::Digest> digest_of_open_file(const base::FileDescriptor& file) {
  base::Sha256Stream stream;
  std::vector<char> piece(std::size_t{64} << 10);
  for (off_t offset = 0;;) {
    const ssize_t count = ::pread(file.get(), piece.data(), piece.size(), offset);
    if (count == 0) return stream.finish();
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return base::system_error("read", "a stored file", errno);
    stream.add({piece.data(), static_cast<std::size_t>(count)});
    offset += count;
  }
}

}  // namespace nexa::daemon
