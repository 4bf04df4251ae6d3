nexa_module(worker DEPENDS core validator io protocol
  LIBRARIES nlohmann_json::nlohmann_json ${NEXA_FMT_TARGET} Threads::Threads nexa_build_info)
