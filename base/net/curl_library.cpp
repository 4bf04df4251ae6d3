#include "base/net/curl_library.hpp"

#include <string>

#include "base/os/shared_library.hpp"

namespace nexa::base {
namespace {

using core::ErrorCode;
using core::Result;

constexpr unsigned least_version = 0x073d00;
constexpr const char* hint_to_install = "install the Debian package 'libcurl4'";

Result<CurlLibrary> load_library() {
  // It stays loaded: OpenSSL cannot be unloaded.
  const auto library = SharedLibrary::load("libcurl.so.4", hint_to_install);
  if (!library) return library.error();
  CurlLibrary curl;
  decltype(&::curl_global_init) global_init = nullptr;
  decltype(&::curl_version_info) version_info = nullptr;
  const bool complete = library->find("curl_global_init", global_init) &&
                        library->find("curl_version_info", version_info) &&
                        library->find("curl_easy_init", curl.init) &&
                        library->find("curl_easy_setopt", curl.set) &&
                        library->find("curl_multi_init", curl.multi_init) &&
                        library->find("curl_multi_add_handle", curl.multi_add) &&
                        library->find("curl_multi_perform", curl.multi_perform) &&
                        library->find("curl_multi_wait", curl.multi_wait) &&
                        library->find("curl_multi_info_read", curl.multi_read) &&
                        library->find("curl_multi_remove_handle", curl.multi_remove) &&
                        library->find("curl_multi_cleanup", curl.multi_cleanup) &&
                        library->find("curl_easy_getinfo", curl.get) &&
                        library->find("curl_easy_cleanup", curl.cleanup) &&
                        library->find("curl_easy_strerror", curl.text_of) &&
                        library->find("curl_getdate", curl.parse_date) &&
                        library->find("curl_slist_append", curl.append) &&
                        library->find("curl_slist_free_all", curl.free_list);
  if (!complete || global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK) {
    return core::make_error(ErrorCode::unsupported, "cannot use libcurl.so.4", hint_to_install);
  }
  const curl_version_info_data& version = *version_info(CURLVERSION_NOW);
  if (version.version_num < least_version || (version.features & CURL_VERSION_SSL) == 0) {
    return core::make_error(
        ErrorCode::unsupported,
        std::string("libcurl ") + version.version + " is too old or lacks TLS support",
        "install libcurl 7.61 or newer");
  }
  curl.version = version.version_num;
  return curl;
}

}  // namespace

Result<const CurlLibrary*> CurlLibrary::load() {
  static const Result<CurlLibrary> loaded = load_library();
  if (!loaded) return loaded.error();
  return &*loaded;
}

}  // namespace nexa::base
