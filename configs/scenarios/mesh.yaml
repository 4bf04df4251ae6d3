# yaml-language-server: $schema=../../schemas/scenario.schema.json
#
# CPU, GPU and multi-node jobs on a mesh of 10,000 nodes, with validation and credits.

name: mesh

workload:
  synthetic:
    jobs: 200000
    load: 0.15
    users: 200
    mix:
      - {share: 0.85, memory: 2 GiB}
      - {share: 0.10, cores: 2, gpus: 1, memory: 8 GiB}
      - {share: 0.05, slots: 4, cores: 4, memory: 8 GiB}

platform: ../platforms/mesh.yaml
policy: fcfs+easy
seed: 3

validation: {policy: arbitrated, target_nresults: 1, trusted_tier: hpc}
credits: {price: flat_per_tier, fee: 0.025}
