nexa_module(protocol DEPENDS core validator base formats isolation verify
  LIBRARIES nlohmann_json::nlohmann_json fmt::fmt)

include(embed)
nexa_embed(nexa_protocol protocol/openapi.yaml openapi_yaml)
