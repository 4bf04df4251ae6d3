# yaml-language-server: $schema=../../schemas/job.schema.json
name: quantum
capability: avx2
script: python3 /input/cavity.py > photons.txt
inputs: [cavity.py]
outputs:
  - {path: photons.txt, comparator: "absrel:rtol=1e-6"}
environment:
  QUTIP_NUM_PROCESSES: "1"  # or QuTiP first spends a minute on tuning its threads
time_limit: 3m
resources: {memory: 1 GiB}
