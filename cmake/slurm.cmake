# Finds Slurm, for the plugins and the gateway. They are left out where something is missing, unless
# NEXA_SLURM is ON.
#
# Sets NEXA_SLURM_MISSING to what that is, which is empty if all is there. Then the target
# nexa_slurm_library is libslurm, which is all that the gateway and the SPANK plugin need.
#
# The plugins of slurmctld also need Slurm's sources, and NEXA_SLURMCTLD_MISSING says why they are
# left out. If it is empty, nexa_slurm_headers has the internal headers as well, and
# NEXA_SLURM_SELECT_PLUGIN is Slurm's own select/cons_tres, which ours is built upon.

set(NEXA_SLURM AUTO CACHE STRING "Build the Slurm plugins: ON, OFF, or AUTO, which is where it can")
set_property(CACHE NEXA_SLURM PROPERTY STRINGS AUTO ON OFF)
set(NEXA_SLURM_SOURCE_DIR "${PROJECT_SOURCE_DIR}/build/slurm-src" CACHE PATH
  "Sources of the installed Slurm, with config.h: packaging/slurm-sources.sh fetches them")

# By default, the Slurm whose commands are in PATH.
find_program(NEXA_SLURM_SINFO sinfo)
set(prefix_of_sinfo "")
if(EXISTS "${NEXA_SLURM_SINFO}")
  file(REAL_PATH "${NEXA_SLURM_SINFO}" sinfo)
  get_filename_component(prefix_of_sinfo "${sinfo}/../.." ABSOLUTE)
endif()
set(NEXA_SLURM_PREFIX "${prefix_of_sinfo}" CACHE PATH "Where Slurm is installed")
set(slurm_libraries "${NEXA_SLURM_PREFIX}/lib64" "${NEXA_SLURM_PREFIX}/lib")
find_path(NEXA_SLURM_INCLUDE_DIR slurm/slurm_version.h HINTS "${NEXA_SLURM_PREFIX}/include")
find_library(NEXA_SLURM_LIBRARY slurm HINTS ${slurm_libraries})
find_library(NEXA_SLURM_SELECT_PLUGIN select_cons_tres.so HINTS ${slurm_libraries}
  PATH_SUFFIXES slurm-wlm slurm)
mark_as_advanced(NEXA_SLURM_INCLUDE_DIR NEXA_SLURM_LIBRARY NEXA_SLURM_SELECT_PLUGIN)

# nexa_slurm_version(RESULT FILE EXPRESSION): what a line of the file says, or nothing.
function(nexa_slurm_version result file expression)
  set(${result} "" PARENT_SCOPE)
  if(EXISTS "${file}")
    file(STRINGS "${file}" line REGEX "${expression}" LIMIT_COUNT 1)
    if(line MATCHES "${expression}")
      set(${result} "${CMAKE_MATCH_1}" PARENT_SCOPE)
    endif()
  endif()
endfunction()

# Slurm refuses a plugin that was built for another version, down to the last number.
set(version_header "${NEXA_SLURM_INCLUDE_DIR}/slurm/slurm_version.h")
nexa_slurm_version(number "${version_header}" "define SLURM_VERSION_NUMBER (0x[0-9a-f]+)")
nexa_slurm_version(source_version "${NEXA_SLURM_SOURCE_DIR}/META" "^ *Version:[ \t]*([0-9.]+)")
if(number)
  math(EXPR major "${number} >> 16")
  math(EXPR minor "${number} >> 8 & 255")
  math(EXPR micro "${number} & 255")
  string(REGEX REPLACE "^.$" "0\\0" minor "${minor}")
  set(installed_version "${major}.${minor}.${micro}")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${version_header}")
endif()

set(all_at_once "(or run 'make slurm', which does all that is needed)")
set(NEXA_SLURM_MISSING "")
if(NOT NEXA_SLURM)
  set(NEXA_SLURM_MISSING "NEXA_SLURM is off")
elseif(NEXA_SANITIZE_THREAD OR NEXA_FUZZERS
    OR (NEXA_SANITIZE_ADDRESS AND NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU"))
  # Only g++ leaves the runtime of a sanitizer to a library, which can be loaded before a plugin.
  set(NEXA_SLURM_MISSING "Slurm's daemons cannot load what is built with these sanitizers")
elseif(NOT number OR NOT NEXA_SLURM_LIBRARY)
  set(NEXA_SLURM_MISSING "Slurm was not found: install Debian's package 'libslurm-dev' \
${all_at_once}, or set NEXA_SLURM_PREFIX")
elseif(installed_version VERSION_LESS 22.05)
  set(NEXA_SLURM_MISSING "Slurm is ${installed_version}, and 22.05 or newer is needed")
endif()

set(NEXA_SLURMCTLD_MISSING "")
if(NOT NEXA_SLURM_SELECT_PLUGIN)
  set(NEXA_SLURMCTLD_MISSING "Slurm's select_cons_tres.so was not found: install Debian's package \
'slurm-wlm-basic-plugins' ${all_at_once}")
elseif(NOT source_version OR NOT EXISTS "${NEXA_SLURM_SOURCE_DIR}/config.h")
  set(NEXA_SLURMCTLD_MISSING "the sources of Slurm are not in ${NEXA_SLURM_SOURCE_DIR}: run \
'packaging/slurm-sources.sh' ${all_at_once}")
elseif(NOT source_version STREQUAL installed_version)
  set(NEXA_SLURMCTLD_MISSING "Slurm is ${installed_version}, and its sources are of \
${source_version}: run 'packaging/slurm-sources.sh' ${all_at_once}")
endif()

if(NEXA_SLURM_MISSING)
  if(NEXA_SLURM STREQUAL "ON")
    message(FATAL_ERROR "the Slurm plugins cannot be built: ${NEXA_SLURM_MISSING}")
  endif()
  message(STATUS "The Slurm plugins are left out: ${NEXA_SLURM_MISSING}")
  return()
endif()

add_library(nexa_slurm_library INTERFACE)
target_include_directories(nexa_slurm_library SYSTEM INTERFACE "${NEXA_SLURM_INCLUDE_DIR}")
target_link_libraries(nexa_slurm_library INTERFACE "${NEXA_SLURM_LIBRARY}")
if(NEXA_SLURMCTLD_MISSING)
  message(STATUS "The optional plugins of slurmctld are left out: ${NEXA_SLURMCTLD_MISSING}")
  return()
endif()
add_library(nexa_slurm_headers INTERFACE)
target_include_directories(nexa_slurm_headers SYSTEM INTERFACE
  "${NEXA_SLURM_SOURCE_DIR}" "${NEXA_SLURM_INCLUDE_DIR}")
