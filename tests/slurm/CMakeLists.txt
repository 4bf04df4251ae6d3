# What needs no Slurm is tested in C++, always. Each *_test.py brings up clusters of its own, in
# builds that have the plugins. These mostly wait, so the preset `clusters` runs several at a time.

file(GLOB sources CONFIGURE_DEPENDS "*_test.cpp")
nexa_test_program(test_slurm slurm LABEL sanitized TIMEOUT 600
  LIBRARIES nexa_slurm_gateway nexa_slurm_scheduling SOURCES ${sources})

if(NOT TARGET nexa-slurm)
  add_test(NAME slurm.clusters
    COMMAND "${CMAKE_COMMAND}" -E echo "skipped: the plugins are not built")
  set_tests_properties(slurm.clusters PROPERTIES LABELS cluster SKIP_REGULAR_EXPRESSION skipped)
  return()
endif()
file(GLOB scripts CONFIGURE_DEPENDS "*_test.py")

# nexa_slurm_test(NAME SCRIPT LABEL [VARIABLE=value...])
function(nexa_slurm_test name script label)
  set(command "${Python3_EXECUTABLE}" ${script})
  if(label STREQUAL "cluster")
    list(APPEND command --verbose)  # which names skipped cases
  endif()
  add_test(NAME ${name} COMMAND ${command})
  set(environment "NEXA=$<TARGET_FILE:nexa>" "SOURCE_DIR=${PROJECT_SOURCE_DIR}" ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS ${label} TIMEOUT 900 SKIP_RETURN_CODE 77
    ENVIRONMENT "${environment}")
endfunction()

foreach(script IN LISTS scripts)
  get_filename_component(name "${script}" NAME_WE)
  nexa_slurm_test(slurm.${name} "${script}" cluster)
endforeach()
foreach(class NoBirthTimes WholeSeconds Automounted WithPrologs)
  nexa_slurm_test(slurm.storage.${class} "${CMAKE_CURRENT_SOURCE_DIR}/storage.py;${class}" cluster)
endforeach()
nexa_slurm_test(slurm.long.replica_faults "${CMAKE_CURRENT_SOURCE_DIR}/replica_faults_test.py" long
  NEXA_KILLS=20 NEXA_JOBS=50)
nexa_slurm_test(slurm.long.failover "${CMAKE_CURRENT_SOURCE_DIR}/failover_test.py" long
  NEXA_LONG=1)
nexa_slurm_test(slurm.long.upstream "${CMAKE_CURRENT_SOURCE_DIR}/upstream.py" long)
nexa_slurm_test(slurm.long.workflows "${CMAKE_CURRENT_SOURCE_DIR}/workflows.py" long)
nexa_slurm_test(slurm.long.benchmarks "${CMAKE_CURRENT_SOURCE_DIR}/benchmarks.py" long)
# Their daemons have time limits of their own, and other long tests keep all cores busy.
set_tests_properties(slurm.long.replica_faults slurm.long.failover slurm.long.upstream
  PROPERTIES RUN_SERIAL ON)
