# Checks of the sources themselves. Each has a second test which proves that it finds what it is
# for. They read files only and therefore run on every build.

# nexa_tidy_test(NAME command...)
function(nexa_tidy_test name)
  add_test(NAME tidy.${name} COMMAND ${ARGN})
  set_tests_properties(tidy.${name} PROPERTIES LABELS tidy TIMEOUT 300)
endfunction()

set(folder "${CMAKE_CURRENT_SOURCE_DIR}")
foreach(check layers sizes words docs_links hygiene waits time_members)
  nexa_tidy_test(${check} "${Python3_EXECUTABLE}" "${folder}/${check}.py")
  nexa_tidy_test(${check}_finds_violations
    "${Python3_EXECUTABLE}" "${folder}/${check}.py" --self-test)
endforeach()

set(pure_libraries "")
foreach(module core tier ledger validator scheduler coordinator simulator daemon_state)
  if(TARGET nexa_${module})
    list(APPEND pure_libraries "$<TARGET_FILE:nexa_${module}>")
  endif()
endforeach()
nexa_tidy_test(purity
  "${Python3_EXECUTABLE}" "${folder}/purity.py" --nm "${CMAKE_NM}" ${pure_libraries})
nexa_tidy_test(purity_finds_violations
  "${Python3_EXECUTABLE}" "${folder}/purity.py" --self-test --nm "${CMAKE_NM}"
  --compiler "${CMAKE_CXX_COMPILER}")
set_tests_properties(tidy.purity_finds_violations PROPERTIES LABELS long)

nexa_tidy_test(build_info_names_the_commit
  "${Python3_EXECUTABLE}" "${folder}/build_info_test.py")
nexa_tidy_test(summary_lists_skips "${Python3_EXECUTABLE}" "${folder}/summary_test.py")
nexa_tidy_test(phases_go_on_and_repeat "${Python3_EXECUTABLE}" "${folder}/phases_test.py")
nexa_tidy_test(missing_library_is_named
  "${Python3_EXECUTABLE}" "${folder}/missing_library_test.py")
nexa_tidy_test(setup_installs_what_is_missing
  "${Python3_EXECUTABLE}" "${folder}/setup_test.py")
nexa_tidy_test(cxx_runtime_stays_in_the_build
  "${Python3_EXECUTABLE}" "${folder}/cxx_runtime_test.py")
