nexa_module(verify FAST compare judge DEPENDS core ledger validator base formats isolation
  LIBRARIES nlohmann_json::nlohmann_json fmt::fmt nexa::hdf5 nexa_archive_headers nexa::re2
            SQLite3::SQLite3 Threads::Threads)
