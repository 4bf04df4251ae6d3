# Each file in plugins/ is a plugin, which Slurm loads; gateway/ is the program nexa-slurm. The
# files beside this one are what they share. Those need no Slurm, and are tested without it.
include(slurm)

add_compile_options(${NEXA_HOST_CODE_OPTIONS})
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_CXX_VISIBILITY_PRESET hidden)
set(CMAKE_VISIBILITY_INLINES_HIDDEN ON)

# Objects of the other modules hold many sources each, and would bring in libraries that Slurm's
# daemons must not load. So the few sources that the plugins need are compiled again.
file(GLOB sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/isolation/native/monitor/*.cpp")
foreach(name validator/compare/comparator validator/compare/path_pattern
    validator/checks/sampling base/os/atomic_file base/os/descriptor_message base/os/portable
    base/os/posix_file isolation/observe/observer_process)
  list(APPEND sources "${PROJECT_SOURCE_DIR}/${name}.cpp")
endforeach()
foreach(name bookkeeping file_list handle job_scratch mount_pins mount_table node_store placeholder
    records refusal view warning_signal)
  list(APPEND sources "${PROJECT_SOURCE_DIR}/isolation/native/${name}.cpp")
endforeach()
add_library(nexa_slurm_modules STATIC ${sources})
target_link_libraries(nexa_slurm_modules PUBLIC nexa_core PRIVATE nexa_compiler)

file(GLOB sources CONFIGURE_DEPENDS "*.cpp")
file(GLOB headers CONFIGURE_DEPENDS "*.hpp")
list(FILTER headers EXCLUDE REGEX "/slurm_[^/]*api\\.hpp$")  # those that include Slurm's
add_library(nexa_slurm_common STATIC ${sources})
target_sources(nexa_slurm_common PUBLIC
  FILE_SET HEADERS BASE_DIRS "${PROJECT_SOURCE_DIR}" FILES ${headers})
target_link_libraries(nexa_slurm_common PUBLIC nexa_slurm_modules Boost::headers Threads::Threads
  PRIVATE nexa_compiler)

# Only these files of the gateway speak to Slurm.
set(slurm_sources gateway/main.cpp gateway/job_record.cpp gateway/slurm_controller.cpp
  gateway/submission.cpp gateway/node_watch.cpp gateway/node_reservations.cpp)
file(GLOB sources CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" "gateway/*.cpp")
list(REMOVE_ITEM sources ${slurm_sources})
add_library(nexa_slurm_gateway STATIC ${sources})
target_link_libraries(nexa_slurm_gateway PUBLIC nexa_slurm_common
  PRIVATE nexa_compiler nlohmann_json::nlohmann_json)

# For sched/nexapod: the engine, the reader of policy files, and the writer of its log.
file(GLOB sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/base/yaml/*.cpp")
foreach(name formats/results/event_log formats/config/policy_check formats/config/policy_text
    base/text/plain_text base/text/source base/text/values)
  list(APPEND sources "${PROJECT_SOURCE_DIR}/${name}.cpp")
endforeach()
add_library(nexa_slurm_engine STATIC ${sources})
target_link_libraries(nexa_slurm_engine PUBLIC nexa_scheduler nexa_slurm_modules
  PRIVATE nexa_compiler nexa_build_info nlohmann_json::nlohmann_json yaml-cpp::yaml-cpp fmt::fmt)

# Only the files named controller_* speak to Slurm. They are parts of the plugin.
file(GLOB headers CONFIGURE_DEPENDS "scheduling/*.hpp")
list(FILTER headers EXCLUDE REGEX "/controller_[^/]*$")
file(GLOB scheduling_sources CONFIGURE_DEPENDS "scheduling/*.cpp")
set(controller_sources ${scheduling_sources})
list(FILTER scheduling_sources EXCLUDE REGEX "/controller_[^/]*$")
list(FILTER controller_sources INCLUDE REGEX "/controller_[^/]*$")
add_library(nexa_slurm_scheduling STATIC ${scheduling_sources})
target_sources(nexa_slurm_scheduling PUBLIC
  FILE_SET HEADERS BASE_DIRS "${PROJECT_SOURCE_DIR}" FILES ${headers})
target_link_libraries(nexa_slurm_scheduling PUBLIC nexa_slurm_engine PRIVATE nexa_compiler)

# Not the other two, of which each plugin takes only the few objects that it needs.
nexa_unity(nexa_slurm_gateway nexa_slurm_engine nexa_slurm_scheduling)
if(NEXA_SLURM_MISSING)  # then only tests link them
  nexa_unity(nexa_slurm_modules nexa_slurm_common)
endif()

add_custom_target(nexa_slurm
  DEPENDS nexa_slurm_common nexa_slurm_gateway nexa_slurm_scheduling)
if(NEXA_SLURM_MISSING)
  return()
endif()

add_executable(nexa-slurm ${slurm_sources})
target_link_libraries(nexa-slurm PRIVATE nexa_slurm_gateway nexa_slurm_library nexa_compiler)
set_target_properties(nexa-slurm PROPERTIES INSTALL_RPATH_USE_LINK_PATH ON)  # Slurm under a prefix

set(exports "${CMAKE_CURRENT_SOURCE_DIR}/plugins/exports.map")
get_filename_component(slurm_plugin_folder "${NEXA_SLURM_SELECT_PLUGIN}" DIRECTORY)
file(GLOB sources CONFIGURE_DEPENDS "plugins/*.cpp")
if(NEXA_SLURMCTLD_MISSING)
  list(FILTER sources INCLUDE REGEX "/spank_[^/]*$")
elseif(NOT installed_version MATCHES "^(22\\.05|24\\.11|26\\.05)")  # it calls slurmctld's internals
  message(STATUS "sched/nexapod is left out: it needs Slurm 22.05, 24.11 or 26.05")
  list(FILTER sources EXCLUDE REGEX "/sched_[^/]*$")
endif()
set(plugins "")
foreach(source IN LISTS sources)
  get_filename_component(name "${source}" NAME_WE)
  set(plugin nexa_slurm_${name})
  add_library(${plugin} MODULE "${source}")
  set_target_properties(${plugin} PROPERTIES
    PREFIX "" OUTPUT_NAME ${name} LINK_DEPENDS "${exports}")
  target_link_libraries(${plugin} PRIVATE nexa_slurm_common nexa_compiler)
  if(name MATCHES "^spank_")
    target_sources(${plugin} PRIVATE spank/job_items.cpp spank/observed_step.cpp)
    target_include_directories(${plugin} SYSTEM PRIVATE "${NEXA_SLURM_INCLUDE_DIR}")
  else()
    target_link_libraries(${plugin} PRIVATE nexa_slurm_headers)
  endif()
  # Not each program that loads a plugin has all that it calls, so functions are looked up when they
  # are called. The C++ library is its own, whatever else the program has loaded; but a shared
  # library of C++ would bring a second one.
  target_link_options(${plugin} PRIVATE -Wl,-z,lazy "LINKER:--version-script=${exports}")
  if(NOT name MATCHES "^sched_")
    target_link_options(${plugin} PRIVATE -static-libstdc++ -static-libgcc)
  endif()
  if(name MATCHES "^sched_")
    target_sources(${plugin} PRIVATE ${controller_sources})
    target_link_libraries(${plugin} PRIVATE nexa_slurm_scheduling)
    nexa_link_cxx_runtime(${plugin} lib/nexapod/slurm)
  endif()
  if(name MATCHES "^(sched|jobcomp)_")  # whose threads may still run when Slurm lets go of them
    target_link_options(${plugin} PRIVATE -Wl,-z,nodelete)
  endif()
  if(name MATCHES "^select_")  # Slurm finds in its own one what this does not define
    target_link_libraries(${plugin} PRIVATE
      -Wl,--no-as-needed "${NEXA_SLURM_SELECT_PLUGIN}" -Wl,--as-needed)
    set_target_properties(${plugin} PROPERTIES
      NO_SONAME ON BUILD_WITH_INSTALL_RPATH ON INSTALL_RPATH "${slurm_plugin_folder}")
  endif()
  list(APPEND plugins ${plugin})
endforeach()
add_dependencies(nexa_slurm nexa-slurm ${plugins})
set_target_properties(nexa-slurm PROPERTIES NEXA_PLUGINS "${plugins}")
if(NOT NEXA_SLURMCTLD_MISSING)
  set_target_properties(nexa-slurm PROPERTIES NEXA_EXACT_SLURM "${installed_version}")
endif()
