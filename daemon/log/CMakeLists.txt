# A separate library, so that `nexa replay` links nothing else of the daemon but its state.
nexa_module(daemon_log DEPENDS daemon_state LIBRARIES nlohmann_json::nlohmann_json nexa_build_info)
