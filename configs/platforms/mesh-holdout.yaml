# yaml-language-server: $schema=../../schemas/platform.schema.json
#
# 10,000 nodes in three tiers. Each volunteer has one node, and a trusted centre arbitrates.
# Fewer volunteers lie than in mesh.yaml, but they lie more often.

name: mesh-holdout
groups:
  - name: desktop
    count: 7000
    owners: 7000
    owner: volunteer
    tier: cpu
    cores: 4
    memory: 16 GiB
    behaviours: &liars
      - {kind: saboteur, share: 0.05, rate: 0.3, whitewash_after: 1}

  - name: workstation
    count: 2800
    owners: 2800
    owner: gamer
    tier: consumer_gpu
    cores: 8
    memory: 32 GiB
    gpus: {type: rtx4090, count: 1}
    speed: 1.5
    behaviours: *liars

  - name: hpc
    count: 200
    owner: centre
    tier: hpc
    cores: 64
    memory: 256 GiB
    gpus: {type: a100, count: 4}
