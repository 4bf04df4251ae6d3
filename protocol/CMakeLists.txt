nexa_module(protocol DEPENDS core io LIBRARIES nlohmann_json::nlohmann_json fmt::fmt)
