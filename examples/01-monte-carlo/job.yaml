# yaml-language-server: $schema=../../schemas/job.schema.json
name: monte-carlo

# The program is compiled in the job, so that every node runs what its own compiler made of it.
# This is the distribution's compiler. One outside /usr must be listed under `software`.
script: |
  /usr/bin/cc -O2 -std=c11 -o walk /input/walk.c
  ./walk 300000 2026 > result.txt

inputs: [walk.c]

outputs:
  - result.txt # compared byte by byte, since nothing else is said

time_limit: 2m
resources: {cores: 1, memory: 512 MiB}
