nexa_module(tuner DEPENDS core tier ledger validator scheduler coordinator simulator
  EXCEPT mpi/rank_module.cpp LIBRARIES Eigen3::Eigen Boost::headers)

# Loaded by `nexa tune` under mpirun alone. Without MPI's headers that says so. What MPI itself
# leaks would drown what a sanitizer finds of ours.
set(MPI_CXX_SKIP_MPICXX ON)  # the C functions do
# FindMPI fails fatally if the compiler wrapper is installed without the headers, as by openmpi-bin.
find_program(NEXA_MPI_WRAPPER mpicxx)
set(headers_missing FALSE)
if(NEXA_MPI_WRAPPER)
  execute_process(COMMAND "${NEXA_MPI_WRAPPER}" -E -x c -include mpi.h /dev/null
    RESULT_VARIABLE headers_missing OUTPUT_QUIET ERROR_QUIET)
endif()
if(headers_missing)
  message(WARNING "'mpirun nexa tune' is left out: install Debian's package 'libopenmpi-dev'")
else()
  find_package(MPI QUIET COMPONENTS CXX)
endif()
if(MPI_CXX_FOUND AND NOT NEXA_SANITIZE_ADDRESS AND NOT NEXA_SANITIZE_THREAD)
  add_library(nexa_mpi MODULE mpi/rank_module.cpp)
  # Debian's policy wants every library linked with the C library.
  target_link_libraries(nexa_mpi PRIVATE nexa_compiler MPI::MPI_CXX
    -Wl,--no-as-needed,-lc,--as-needed)
  target_include_directories(nexa_mpi PRIVATE "${PROJECT_SOURCE_DIR}")
  set_target_properties(nexa_mpi PROPERTIES
    LIBRARY_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/cli")
endif()
