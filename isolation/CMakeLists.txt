nexa_module(isolation DEPENDS core base formats
  LIBRARIES nlohmann_json::nlohmann_json fmt::fmt nexa::re2 nexa::seccomp Threads::Threads)
