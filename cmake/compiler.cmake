# The language, the warnings and the sanitizers that every target is built with.

if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Release, RelWithDebInfo or Debug" FORCE)
endif()

if((CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
    OR (CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 22))
  message(FATAL_ERROR "nexapod needs g++ 16 or clang 22, but ${CMAKE_CXX_COMPILER} is "
    "${CMAKE_CXX_COMPILER_VERSION}. docs/admin/install.md says how to get g++ 16. Delete "
    "${CMAKE_BINARY_DIR} after you have changed the compiler.")
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # no source imports one, and ccache cannot cache the scan
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
# Adds the target all_verify_interface_header_sets: each header compiles on its own.
set(CMAKE_VERIFY_INTERFACE_HEADER_SETS ${NEXA_DEVELOPER_MODE})

if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # By itself clang takes the standard library of the distribution's GCC, which may be older than
  # the g++ on the PATH.
  find_program(NEXA_GXX NAMES g++-16 g++ REQUIRED)
  execute_process(COMMAND "${NEXA_GXX}" -print-libgcc-file-name OUTPUT_VARIABLE libgcc
    OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  file(REAL_PATH "${libgcc}" libgcc)
  cmake_path(GET libgcc PARENT_PATH gcc_directory)
  string(APPEND CMAKE_CXX_FLAGS " --gcc-install-dir=${gcc_directory}")
endif()

find_program(NEXA_CCACHE ccache)
if(NEXA_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # Paths are taken from the sources on, so that one clone finds what another one has compiled.
  set(CMAKE_CXX_COMPILER_LAUNCHER "${CMAKE_COMMAND}" -E env
    "CCACHE_BASEDIR=${PROJECT_SOURCE_DIR}" CCACHE_NOHASHDIR=1 "${NEXA_CCACHE}")
  if(NEXA_UNITY_BUILD)  # whose generated sources name the others by their whole paths
    add_compile_options("-ffile-prefix-map=${PROJECT_SOURCE_DIR}/=")
  endif()
endif()

add_library(nexa_compiler INTERFACE)
target_include_directories(nexa_compiler INTERFACE "${PROJECT_SOURCE_DIR}")
# A fused multiply-add rounds once instead of twice, so a compiler's choice to fuse would change
# scores, and with them decisions.
target_compile_options(nexa_compiler INTERFACE -ffp-contract=off)
# A warning must not stop a user's build. .ci/warnings fails on those of the release build.
target_compile_options(nexa_compiler INTERFACE -Wall -Wextra -Wpedantic -Wconversion -Wshadow
  -Wold-style-cast $<$<BOOL:${NEXA_DEVELOPER_MODE}>:-Werror>)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # These come from the optimiser, depend on what it inlines, and are often wrong about the
  # standard containers. Developers see them, but not as errors.
  foreach(warning array-bounds stringop-overflow stringop-overread maybe-uninitialized)
    target_compile_options(nexa_compiler INTERFACE
      -Wno-$<$<BOOL:${NEXA_DEVELOPER_MODE}>:error=>${warning})
  endforeach()
endif()
if(NEXA_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # It takes each source for a header, with types that others see.
  target_compile_options(nexa_compiler INTERFACE -Wno-subobject-linkage)
endif()

# Most code outside the pure modules waits for I/O, and optimizing it further only takes time.
set(NEXA_HOST_CODE_OPTIONS $<$<CONFIG:Release>:-O1>)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # The passes of -O1 that take longest on large functions with many destructors.
  foreach(pass inline-functions-called-once ipa-modref thread-jumps tree-dominator-opts tree-pta
      tree-sra)
    list(APPEND NEXA_HOST_CODE_OPTIONS $<$<CONFIG:Release>:-fno-${pass}>)
  endforeach()
  # Garbage collection takes a tenth of the compiler's time, and frees little.
  target_compile_options(nexa_compiler INTERFACE --param=ggc-min-heapsize=1500000)
endif()
if(NOT NEXA_DEVELOPER_MODE)
  # clang-tidy and the developer builds check the format strings.
  target_compile_definitions(nexa_compiler INTERFACE FMT_CONSTEVAL=)
endif()

# A compiler takes up to 2.5 GB for a module, so a machine with many cores may run fewer at once.
cmake_host_system_information(RESULT memory_mib QUERY TOTAL_PHYSICAL_MEMORY)
math(EXPR compilers "(${memory_mib} + 500) / 2500")
if(compilers LESS 1)
  set(compilers 1)
endif()
set_property(GLOBAL APPEND PROPERTY JOB_POOLS compilers=${compilers})
set(CMAKE_JOB_POOL_COMPILE compilers)

if(NEXA_DEVELOPER_MODE)
  find_program(NEXA_LLD NAMES ld.lld-22 ld.lld)
  if(NEXA_LLD AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    target_link_options(nexa_compiler INTERFACE -fuse-ld=lld)
  endif()
endif()

# This directory for compiler options. Ninja compiles in the build directory, and with a relative
# path ccache can share objects between clones.
set(NEXA_CMAKE_DIR "${CMAKE_CURRENT_LIST_DIR}")
if(CMAKE_GENERATOR STREQUAL "Ninja")
  file(RELATIVE_PATH NEXA_CMAKE_DIR "${CMAKE_BINARY_DIR}" "${NEXA_CMAKE_DIR}")
endif()

# nexa_instrument(flag...): compiles and links every target with these flags.
function(nexa_instrument)
  # Reports name files and lines, and want no more than that; more makes large objects slowly.
  target_compile_options(nexa_compiler INTERFACE ${ARGN} -fno-omit-frame-pointer -g1)
  target_link_options(nexa_compiler INTERFACE ${ARGN})
endfunction()

if(NEXA_SANITIZE_ADDRESS)
  nexa_instrument(-fsanitize=address,undefined -fno-sanitize-recover=undefined)
  target_compile_definitions(nexa_compiler INTERFACE _GLIBCXX_ASSERTIONS)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    target_compile_options(nexa_compiler INTERFACE
      "-fsanitize-ignorelist=${NEXA_CMAKE_DIR}/sanitizer_ignorelist.txt")
    # Calls in place of inline checks compile faster.
    list(APPEND NEXA_HOST_CODE_OPTIONS -fsanitize-address-outline-instrumentation)
  endif()
  # Such a program has 800,000 addresses that would be adjusted at each start.
  target_link_options(nexa_compiler INTERFACE
    $<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:-no-pie>)
  # For what the tests run, not for the tests: instrumented code that is not optimised at all
  # takes three times as long.
  set(NEXA_TESTED_CODE_OPTIONS -O1)
endif()
if(NEXA_SANITIZE_THREAD)
  nexa_instrument(-fsanitize=thread)
endif()
if(NEXA_FUZZERS)
  if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    message(FATAL_ERROR "the fuzzers need clang, found ${CMAKE_CXX_COMPILER_ID}: use --preset dev")
  endif()
endif()

set(NEXA_FAST_CODE_OPTIONS ${NEXA_HOST_CODE_OPTIONS})
if(NOT NEXA_DEVELOPER_MODE)
  set(NEXA_FAST_CODE_OPTIONS $<$<CONFIG:Release>:-O2>)
endif()

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NEXA_PROFILE STREQUAL "generate")
  set(NEXA_PROFILE_OPTIONS -fprofile-generate)
  target_link_options(nexa_compiler INTERFACE -fprofile-generate)
elseif(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NEXA_PROFILE STREQUAL "use")
  # Code that the training does not reach, such as the comparators, is optimized as usual.
  set(NEXA_PROFILE_OPTIONS -fprofile-use -fprofile-partial-training -Wno-missing-profile)
endif()

if(NEXA_LINK_TIME_OPTIMIZATION)
  include(CheckIPOSupported)
  check_ipo_supported(RESULT NEXA_IPO_SUPPORTED LANGUAGES CXX)
  if(NEXA_IPO_SUPPORTED)  # see nexa_module
    target_link_options(nexa_compiler INTERFACE ${CMAKE_CXX_COMPILE_OPTIONS_IPO})
  endif()
endif()
