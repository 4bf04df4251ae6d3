#pragma once

#include <curl/curl.h>

#include "core/result.hpp"

namespace nexa::base {

// By number, because the headers of libcurl 7.61 lack them, or newer ones deprecate them.
inline constexpr auto curl_protocols = static_cast<CURLoption>(181);
inline constexpr auto curl_redirect_protocols = static_cast<CURLoption>(182);
inline constexpr auto curl_http09_allowed = static_cast<CURLoption>(285);
inline constexpr auto curl_aws_sigv4 = static_cast<CURLoption>(10305);
inline constexpr auto curl_proxy_failed = static_cast<CURLcode>(97);

/// The functions of libcurl that are used here.
///
/// It is loaded when something is fetched, and not linked, for two reasons. With it come thirty
/// more libraries, which would take longer to load than most commands run. And one of them is a
/// second OpenSSL: linked together with the one in this program, each of the two would call into
/// the other, while a library that is loaded for itself keeps to its own.
struct CurlLibrary {
  decltype(&::curl_easy_init) init = nullptr;
  decltype(&::curl_easy_setopt) set = nullptr;
  decltype(&::curl_easy_getinfo) get = nullptr;
  decltype(&::curl_easy_cleanup) cleanup = nullptr;
  decltype(&::curl_easy_strerror) text_of = nullptr;
  decltype(&::curl_slist_append) append = nullptr;
  decltype(&::curl_slist_free_all) free_list = nullptr;
  decltype(&::curl_getdate) parse_date = nullptr;
  decltype(&::curl_multi_init) multi_init = nullptr;
  decltype(&::curl_multi_add_handle) multi_add = nullptr;
  decltype(&::curl_multi_perform) multi_perform = nullptr;
  decltype(&::curl_multi_wait) multi_wait = nullptr;
  decltype(&::curl_multi_info_read) multi_read = nullptr;
  decltype(&::curl_multi_remove_handle) multi_remove = nullptr;
  decltype(&::curl_multi_cleanup) multi_cleanup = nullptr;
  unsigned version = 0;  ///< 0xXXYYZZ

  /// Before 7.87, libcurl's signatures ignore the payload header that S3 requires.
  [[nodiscard]] bool signs_for_s3() const { return version >= 0x075700; }

  /// Loads it once for the process; may be called by several threads. Errors: `unsupported` where
  /// it is not installed, too old, or cannot speak TLS.
  static core::Result<const CurlLibrary*> load();
};

}  // namespace nexa::base
