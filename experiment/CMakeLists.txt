nexa_module(experiment DEPENDS core tier ledger validator scheduler coordinator simulator tuner
  base journal formats daemon_log LIBRARIES nlohmann_json::nlohmann_json fmt::fmt nexa_build_info)
