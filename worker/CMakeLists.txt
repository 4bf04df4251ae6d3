nexa_module(worker DEPENDS core ledger validator base formats isolation verify protocol
  LIBRARIES nlohmann_json::nlohmann_json fmt::fmt Threads::Threads nexa_build_info)
