nexa_module(base FAST . DEPENDS core validator
  LIBRARIES yaml-cpp::yaml-cpp nlohmann_json::nlohmann_json fmt::fmt ZLIB::ZLIB OpenSSL::SSL
            nexa::sodium nexa_curl_headers nexa_munge_headers nexa_libpq_headers nexa::re2
            SQLite3::SQLite3 nexa::lzma nexa::zstd nexa::prometheus Threads::Threads rt)
