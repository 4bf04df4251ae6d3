# Each tests/fuzz/NAME_fuzz.cpp is a libFuzzer target that feeds a reader of files, of
# requests, or of the Slurm plugins.
file(GLOB sources CONFIGURE_DEPENDS "*_fuzz.cpp")
set(programs "")
foreach(source IN LISTS sources)
  get_filename_component(name "${source}" NAME_WE)
  add_executable(${name} "${source}")
  target_link_libraries(${name} PRIVATE nexa_compiler nexa_daemon)
  target_link_options(${name} PRIVATE -fsanitize=fuzzer)
  list(APPEND programs ${name})
endforeach()
target_sources(yaml_fuzz PRIVATE "${PROJECT_SOURCE_DIR}/cli/common/yaml_edit.cpp")
target_link_libraries(slurm_fuzz PRIVATE nexa_slurm_common)

# Only what the fuzzers reach tells them of its branches: that slows the tests of the same build.
set(reached core tier ledger validator scheduler coordinator base journal formats isolation verify
  protocol daemon daemon_state daemon_log slurm_common slurm_modules)
list(TRANSFORM reached PREPEND nexa_)
foreach(target IN LISTS programs reached)
  target_compile_options(${target} PRIVATE -fsanitize=fuzzer-no-link
    "-fsanitize-coverage-ignorelist=${NEXA_CMAKE_DIR}/coverage_ignorelist.txt")
endforeach()
add_custom_target(fuzzers DEPENDS ${programs})
