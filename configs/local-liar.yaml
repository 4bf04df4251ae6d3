# yaml-language-server: $schema=../schemas/cluster.schema.json
#
# The cluster of local.yaml with a liar in it: `liar` changes the results that it hands in, the same
# way each time, and signs them. Try
#
#   nexa run --cluster configs/local-liar.yaml examples/01-monte-carlo/job.yaml
#
# The first replicas go to three nodes of three owners and the liar is one of them; the other two
# agree, so it is outvoted and earns nothing. That alone could be the job's fault, so nexad sends it
# a control job with a known answer. It fails that too, loses its stake and is quarantined;
# `nexa node list --state DIR` shows the evidence. After repeated faults it is expelled, and jobs run
# on the two honest nodes.

name: nexapod.local/liar
policy: fcfs+easy

nodes:
  - name: liar
    tier: cpu
    owner: mallory
    cores: 2
    memory: 4 GiB
    stake: 10
    misbehaves: {as: lies}

  - name: cpu-[1-2]
    tier: cpu
    owner: lab-[1-2]
    cores: 2
    memory: 4 GiB
    stake: 10

  - name: hpc-[1-2]
    tier: hpc
    owner: computing-centre
    site: annex
    cores: 2
    memory: 4 GiB
    stake: 100

# Three replicas at first, of which two must agree.
validation:
  policy: fixed
  target_nresults: 3
  min_quorum: 2
  trusted_tier: hpc
  # Short, so that the liar is back when you try again; see docs/reference/validation.md for real clusters.
  wrong: {after: 1, first: 10s, longest: 1m}

credits:
  price: flat_per_tier:rates=3600000/7200000/14400000,fixed=10000
  fee: 0.025
  stake_per_replica: 1
  # For so long a verdict can be disputed, for a bond that is lost if it stands.
  dispute_window: 1h
  bond: 1

welcome: 1000
