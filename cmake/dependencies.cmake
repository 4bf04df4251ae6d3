# Finds the libraries and states their minimum versions. A missing one is named with its Debian
# package.

function(nexa_missing what debian_package)
  message(FATAL_ERROR "${what} was not found: install Debian's package '${debian_package}' "
                      "(or run 'make setup', which installs all that nexapod needs)")
endfunction()

# nexa_find(PACKAGE VERSION TARGET DEBIAN_PACKAGE): a library with a CMake package. The version is
# compared here, because some packages refuse a request for an older major version.
macro(nexa_find package version target debian_package)
  find_package(${package} QUIET)
  string(TOUPPER ${package} upper_package)
  set(found_version ${${package}_VERSION} ${${upper_package}_VERSION}
    ${${upper_package}_VERSION_STRING} ${version})
  list(GET found_version 0 found_version)
  if(NOT TARGET ${target} OR found_version VERSION_LESS ${version})
    nexa_missing("${package} ${version} or newer" ${debian_package})
  endif()
endmacro()

# nexa_pkg_config(NAME VERSION DEBIAN_PACKAGE MODULE...): a library with a pkg-config file, as
# nexa::NAME. The first module that exists is taken.
macro(nexa_pkg_config name version debian_package)
  pkg_search_module(NEXA_${name} QUIET IMPORTED_TARGET ${ARGN})
  if(NOT NEXA_${name}_FOUND OR NEXA_${name}_VERSION VERSION_LESS ${version})
    # Shows the cause, which is often that a library which this one requires is missing.
    execute_process(COMMAND "${PKG_CONFIG_EXECUTABLE}" --print-errors --cflags ${ARGV3}
      OUTPUT_QUIET)
    nexa_missing("${ARGV3} ${version} or newer" ${debian_package})
  endif()
  add_library(nexa::${name} ALIAS PkgConfig::NEXA_${name})
endmacro()

find_package(Threads REQUIRED)
find_package(PkgConfig QUIET)
if(NOT PKG_CONFIG_FOUND)
  nexa_missing(pkg-config pkg-config)
endif()

find_package(yaml-cpp QUIET)
if(TARGET yaml-cpp AND NOT TARGET yaml-cpp::yaml-cpp)  # Debian's 0.7 exports the older name only
  add_library(yaml-cpp::yaml-cpp ALIAS yaml-cpp)
endif()
if(NOT TARGET yaml-cpp::yaml-cpp OR yaml-cpp_VERSION VERSION_LESS 0.7)
  nexa_missing("yaml-cpp 0.7 or newer" libyaml-cpp-dev)
endif()
nexa_find(nlohmann_json 3.11 nlohmann_json::nlohmann_json nlohmann-json3-dev)
nexa_find(fmt 8.1 fmt::fmt libfmt-dev)
nexa_find(spdlog 1.9.2 spdlog::spdlog libspdlog-dev)
nexa_find(CLI11 2.1 CLI11::CLI11 libcli11-dev)
nexa_find(Eigen3 3.4 Eigen3::Eigen libeigen3-dev)
nexa_find(Boost 1.74 Boost::headers libboost-dev)
nexa_find(ZLIB 1.2.11 ZLIB::ZLIB zlib1g-dev)
nexa_pkg_config(lzma 5.2 liblzma-dev liblzma)
nexa_pkg_config(zstd 1.4 libzstd-dev libzstd)
nexa_pkg_config(hwloc 2.4 libhwloc-dev hwloc)
nexa_pkg_config(seccomp 2.5 libseccomp-dev libseccomp)
# For TLS, and for SHA-256, which it computes five times as fast as libsodium.
nexa_find(OpenSSL 3.0 OpenSSL::SSL libssl-dev)
# For signatures, and what makes and keeps their keys.
nexa_pkg_config(sodium 1.0.18 libsodium-dev libsodium)
# Its headers only: the library is loaded when something is fetched (base/net/curl_library.hpp).
nexa_pkg_config(libcurl 7.61 libcurl4-openssl-dev libcurl)
add_library(nexa_curl_headers INTERFACE)
target_include_directories(nexa_curl_headers SYSTEM INTERFACE ${NEXA_libcurl_INCLUDE_DIRS})
target_link_libraries(nexa_curl_headers INTERFACE ${CMAKE_DL_LIBS})
# Likewise, for nodes of a Slurm cluster (base/crypto/munge.hpp).
nexa_pkg_config(munge 0.5.13 libmunge-dev munge)
add_library(nexa_munge_headers INTERFACE)
target_include_directories(nexa_munge_headers SYSTEM INTERFACE ${NEXA_munge_INCLUDE_DIRS})
target_link_libraries(nexa_munge_headers INTERFACE ${CMAKE_DL_LIBS})
# Likewise, for outputs that are compared by their content (verify/compare/archive_reader.hpp).
nexa_pkg_config(libarchive 3.3 libarchive-dev libarchive)
add_library(nexa_archive_headers INTERFACE)
target_include_directories(nexa_archive_headers SYSTEM INTERFACE ${NEXA_libarchive_INCLUDE_DIRS})
# For the history of nexad.
nexa_find(SQLite3 3.34 SQLite3::SQLite3 libsqlite3-dev)
# Its headers only: the library is loaded for `nexad --database` (base/sql/postgresql.cpp).
nexa_pkg_config(libpq 12 libpq-dev libpq)
add_library(nexa_libpq_headers INTERFACE)
target_include_directories(nexa_libpq_headers SYSTEM INTERFACE ${NEXA_libpq_INCLUDE_DIRS})
nexa_pkg_config(prometheus 1.0 prometheus-cpp-dev prometheus-cpp-core)
# For users' regular expressions, which it matches in linear time.
# Not by pkg-config, which takes minutes for the Abseil libraries that newer releases depend on.
find_library(NEXA_RE2_LIBRARY re2)
find_path(NEXA_RE2_INCLUDE_DIR re2/re2.h)
if(NOT NEXA_RE2_LIBRARY OR NOT NEXA_RE2_INCLUDE_DIR)
  nexa_missing(re2 libre2-dev)
endif()
add_library(nexa::re2 UNKNOWN IMPORTED)
set_target_properties(nexa::re2 PROPERTIES IMPORTED_LOCATION "${NEXA_RE2_LIBRARY}"
  INTERFACE_INCLUDE_DIRECTORIES "${NEXA_RE2_INCLUDE_DIR}")
# Debian's hdf5.pc is an alternative that an installed MPI flavour may take over.
pkg_search_module(NEXA_hdf5_pc QUIET hdf5-serial hdf5)
if(NEXA_hdf5_pc_FOUND)
  nexa_pkg_config(hdf5 1.10.3 libhdf5-dev hdf5-serial hdf5)
  # Debian links it from a directory of its own. CMake would put that on the search path of a built
  # program, with an empty entry that makes it load libraries from the current directory.
  set(NEXA_hdf5_FILES "")
  foreach(library IN LISTS NEXA_hdf5_LINK_LIBRARIES)
    if(IS_ABSOLUTE "${library}")
      file(REAL_PATH "${library}" library)
    endif()
    list(APPEND NEXA_hdf5_FILES "${library}")
  endforeach()
  set_property(TARGET PkgConfig::NEXA_hdf5 PROPERTY INTERFACE_LINK_LIBRARIES ${NEXA_hdf5_FILES})
else()  # HDF5's own autotools build installs no pkg-config file
  enable_language(C)
  nexa_find(HDF5 1.10.3 HDF5::HDF5 libhdf5-dev)
  add_library(nexa::hdf5 ALIAS HDF5::HDF5)
endif()

if(NEXA_DEVELOPER_MODE OR NEXA_TESTS)
  nexa_find(GTest 1.12 GTest::gtest_main libgtest-dev)
  find_package(Python3 QUIET COMPONENTS Interpreter)
  if(NOT Python3_FOUND)
    nexa_missing(python3 python3)
  endif()
endif()
