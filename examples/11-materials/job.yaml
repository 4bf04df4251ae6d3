# yaml-language-server: $schema=../../schemas/job.schema.json
name: materials
script: lmp -in /input/crystal.in -var seed $((RANDOM + 1))
inputs: [crystal.in]
outputs:
  - {path: energy.txt, comparator: "absrel:rtol=1e-7"}
environment:
  OMPI_MCA_ess_singleton_isolated: "1"  # one process needs no MPI daemon
time_limit: 3m
resources: {memory: 1 GiB}
