add_subdirectory(state)
add_subdirectory(log)

# The program is main.cpp; the rest is a library, so that tests can link it.
nexa_module(daemon DEPENDS core tier ledger validator scheduler coordinator base journal formats
  isolation verify protocol worker daemon_state daemon_log EXCEPT main.cpp state/ log/
  UNITS api+http ALONE http/request_parser.cpp
  LIBRARIES nlohmann_json::nlohmann_json fmt::fmt spdlog::spdlog
            Threads::Threads nexa_build_info Boost::headers)
include(embed)
nexa_embed(nexa_daemon web/dist/dashboard.html dashboard_html)

add_executable(nexad main.cpp)
target_link_libraries(nexad PRIVATE nexa_daemon nexa_compiler CLI11::CLI11
  spdlog::spdlog fmt::fmt nexa_build_info)
target_compile_options(nexad PRIVATE ${NEXA_HOST_CODE_OPTIONS})
# Its fork server looks functions up once, and not each of the processes that it forks.
target_link_options(nexad PRIVATE -Wl,-z,relro,-z,now)
# Beside `nexa`, which starts it.
set_target_properties(nexad PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/cli")
