# A compiler that is not the distribution's needs its own libstdc++ and libgcc_s at run time.
# Services and job steps do not have the environment of the shell that built them, so a copy of both
# is installed with the programs. Static linking would put a second libstdc++ into each process,
# because yaml-cpp, spdlog and RE2 load the system's.

set(NEXA_CXX_RUNTIME_DIR "${PROJECT_BINARY_DIR}/cxx_runtime")
set(NEXA_CXX_RUNTIME "")
foreach(name libstdc++.so.6 libgcc_s.so.1)
  separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS}")
  execute_process(COMMAND "${CMAKE_CXX_COMPILER}" ${flags} -print-file-name=${name}
    OUTPUT_VARIABLE library OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  if(NOT IS_ABSOLUTE "${library}")  # the compiler has none of its own
    continue()
  endif()
  file(REAL_PATH "${library}" library)
  if(library MATCHES "^(/usr)?/lib(64)?/")
    continue()
  endif()
  set(copy "${NEXA_CXX_RUNTIME_DIR}/${name}")
  file(MAKE_DIRECTORY "${NEXA_CXX_RUNTIME_DIR}")
  # Renamed into place, since a running program may have mapped the old copy.
  execute_process(COMMAND "${CMAKE_STRIP}" --strip-unneeded -o "${copy}.new" "${library}"
    COMMAND_ERROR_IS_FATAL ANY)
  file(RPATH_REMOVE FILE "${copy}.new")  # it suits the compiler's directories, not nexapod's
  file(RENAME "${copy}.new" "${copy}")
  list(APPEND NEXA_CXX_RUNTIME "${copy}")
endforeach()

# nexa_link_cxx_runtime(TARGET DESTINATION): lets a target that is installed to DESTINATION find the
# copies, there and in the build directory.
#
# It does not use INSTALL_RPATH. For that CMake pads the search path of the built program with empty
# entries, which make it load libraries from the current directory.
function(nexa_link_cxx_runtime target destination)
  if(NOT NEXA_CXX_RUNTIME)
    return()
  endif()
  file(RELATIVE_PATH relative "/prefix/${destination}" /prefix/lib/nexapod/runtime)
  # DT_RPATH, because DT_RUNPATH yields to LD_LIBRARY_PATH, where `module load gcc` puts an older
  # libstdc++.
  target_link_options(${target} PRIVATE "LINKER:--disable-new-dtags,-rpath,$ORIGIN/${relative}")
  get_target_property(directory ${target} RUNTIME_OUTPUT_DIRECTORY)
  if(NOT directory)
    get_target_property(directory ${target} BINARY_DIR)
  endif()
  cmake_path(SET link NORMALIZE "${directory}/${relative}")
  cmake_path(IS_PREFIX PROJECT_BINARY_DIR "${link}" is_in_build)
  if(IS_ABSOLUTE "${destination}" OR NOT is_in_build)
    message(FATAL_ERROR "${target} would not find the C++ runtime of this compiler from "
      "'${destination}'. Set CMAKE_INSTALL_BINDIR to a directory directly below the prefix: 'bin'.")
  endif()
  cmake_path(GET link PARENT_PATH parent)
  file(MAKE_DIRECTORY "${parent}")
  file(CREATE_LINK "${NEXA_CXX_RUNTIME_DIR}" "${link}" SYMBOLIC)
endfunction()
