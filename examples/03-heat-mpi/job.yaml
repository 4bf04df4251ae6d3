# yaml-language-server: $schema=../../schemas/job.schema.json
name: heat-mpi

script: |
  mpicc -O2 -std=c11 -I/usr/include/hdf5/serial -o heat /input/heat.c \
    -L/usr/lib/$(gcc -print-multiarch)/hdf5/serial -lhdf5 -lm
  mpirun -n 2 ./heat heat.h5

inputs: [heat.c]

# The field within a billionth; of how long it took, only that it is there.
outputs:
  - {path: heat.h5, comparator: "hdf5:rtol=1e-9,atol=1e-15+/run/**:check=presence"}

# Both ranks are in one sandbox without a network: they speak through shared memory. The copies
# that a rank would make straight from another's memory are forbidden there, and the sandbox has
# no remote shell to look for.
environment:
  OMPI_MCA_btl: self,vader
  OMPI_MCA_btl_vader_single_copy_mechanism: none
  OMPI_MCA_plm: isolated
  OMPI_MCA_hwloc_base_binding_policy: none
  OMPI_MCA_rmaps_base_oversubscribe: "true"
  OMPI_MCA_mpi_yield_when_idle: "true"
  PATH: /usr/bin # the distribution's MPI and compiler, which match its HDF5

time_limit: 3m
resources: {cores: 2, memory: 1 GiB}
