#include "base/crypto/secrets.hpp"
#include "base/os/posix_file.hpp"
#include "base/text/base64.hpp"

#include <fcntl.h>
#include <sodium.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <system_error>

namespace nexa::base {
namespace {

std::string reason() {
  return std::generic_category().message(errno);
}

}  // namespace

std::vector<std::string> protect_secrets() {
  std::vector<std::string> warnings;
  const rlimit no_core{0, 0};
  if (::setrlimit(RLIMIT_CORE, &no_core) != 0) {
    warnings.push_back("cannot disable core dumps: " + reason() +
                       "; a crash could write the key to disk");
  }
  if (::prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) != 0) {
    warnings.push_back("cannot protect memory from other processes: " + reason() +
                       "; they could read the key");
  }
  return warnings;
}

validator::LogKey job_log_key(std::span<const std::uint8_t, 32> master, std::uint64_t job) {
  static_assert(crypto_kdf_KEYBYTES == 32 && crypto_kdf_CONTEXTBYTES == 8);
  validator::LogKey key{};
  crypto_kdf_derive_from_key(key.data(), key.size(), job, "nexalog1", master.data());
  return key;
}

core::Digest random_digest() {
  core::Digest digest;
  ::randombytes_buf(digest.bytes.data(), digest.bytes.size());
  return digest;
}

core::Result<void> write_private_file(const std::string& path, std::string_view bytes) {
  std::string partial = path + ".XXXXXX";
  const FileDescriptor file(::mkostemp(partial.data(), O_CLOEXEC));
  if (!file.is_open()) return system_error("create", path, errno);
  if (write_all(file.get(), bytes) && ::fsync(file.get()) == 0 &&
      std::rename(partial.c_str(), path.c_str()) == 0) {
    return {};
  }
  const int reason = errno;
  ::unlink(partial.c_str());
  return system_error("write", path, reason);
}

std::string seal(const core::Digest& key, std::string_view text) {
  std::vector<std::uint8_t> box(crypto_secretbox_NONCEBYTES + crypto_secretbox_MACBYTES +
                                text.size());
  std::copy_n(random_digest().bytes.begin(), crypto_secretbox_NONCEBYTES, box.begin());
  ::crypto_secretbox_easy(box.data() + crypto_secretbox_NONCEBYTES, core::bytes_of(text).data(),
                          text.size(), box.data(), key.bytes.data());
  return to_base64(box);
}

std::optional<std::string> unseal(const core::Digest& key, std::string_view sealed) {
  constexpr std::size_t overhead = crypto_secretbox_NONCEBYTES + crypto_secretbox_MACBYTES;
  const auto box = from_base64(sealed);
  if (!box || box->size() <= overhead) return std::nullopt;
  std::vector<std::uint8_t> text(box->size() - overhead);
  if (::crypto_secretbox_open_easy(text.data(), box->data() + crypto_secretbox_NONCEBYTES,
                                   box->size() - crypto_secretbox_NONCEBYTES, box->data(),
                                   key.bytes.data()) != 0)
    return std::nullopt;
  return std::string(text.begin(), text.end());
}

}  // namespace nexa::base
