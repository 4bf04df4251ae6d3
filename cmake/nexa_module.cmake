# nexa_module(NAME [DEPENDS module...] [LIBRARIES target...] [EXCEPT path...])
#
# A folder becomes the static library nexa_NAME: every .cpp below it is built (but for those named
# after EXCEPT), every .hpp is checked to compile on its own, and only the modules in DEPENDS may
# be linked (the include directions themselves are checked by tests/tidy/layers.py).
function(nexa_module name)
  cmake_parse_arguments(arg "" "" "DEPENDS;LIBRARIES;EXCEPT" ${ARGN})
  set(folder "${CMAKE_CURRENT_SOURCE_DIR}")
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${folder}/*.cpp")
  file(GLOB_RECURSE headers CONFIGURE_DEPENDS "${folder}/*.hpp")
  foreach(file IN LISTS arg_EXCEPT)
    list(FILTER sources EXCLUDE REGEX "/${name}/${file}")
    list(FILTER headers EXCLUDE REGEX "/${name}/${file}")
  endforeach()

  add_library(nexa_${name} STATIC ${sources})
  target_sources(nexa_${name} PUBLIC
    FILE_SET HEADERS BASE_DIRS "${PROJECT_SOURCE_DIR}" FILES ${headers})
  nexa_unity(nexa_${name})
  if(NOT name MATCHES "^(core|tier|ledger|validator|scheduler|coordinator|simulator|tuner)$")
    target_compile_options(nexa_${name} PRIVATE ${NEXA_HOST_CODE_OPTIONS})
  elseif(name MATCHES "^(core|validator|scheduler|simulator)$")
    target_compile_options(nexa_${name} PRIVATE ${NEXA_TESTED_CODE_OPTIONS})
  endif()
  list(TRANSFORM arg_DEPENDS PREPEND nexa_)
  target_link_libraries(nexa_${name} PUBLIC ${arg_DEPENDS} PRIVATE nexa_compiler ${arg_LIBRARIES})
endfunction()

# nexa_unity(TARGET...)
#
# Compiles the sources of each target several at a time, unless NEXA_UNITY_BUILD is off. Two thirds
# of what a source takes alone are its headers and their templates.
function(nexa_unity)
  set_target_properties(${ARGN} PROPERTIES
    UNITY_BUILD ${NEXA_UNITY_BUILD} UNITY_BUILD_BATCH_SIZE 24)
endfunction()

# nexa_for_plugins(TARGET...)
#
# Lets the Slurm plugins link these libraries. With hidden symbols the code is as fast as that of a
# program.
function(nexa_for_plugins)
  set_target_properties(${ARGN} PROPERTIES POSITION_INDEPENDENT_CODE ON
    CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
endfunction()
