# yaml-language-server: $schema=../schemas/cluster.schema.json
#
# The cluster of `nexa run`: nine virtual nodes on whatever machine this is. Each has a name, an
# owner and a key of its own, and runs its replicas in sandboxes of their own. docs/admin/cluster-file.md
# explains every key.
#
# The tiers say which jobs a node takes, not what hardware is there: nobody pretends to have GPUs,
# and a job that asks for one is told that it cannot run here. A machine with fewer cores than the
# nodes have together runs their replicas more slowly, and to the same results.

name: nexapod.local/main
policy: fcfs+easy

nodes:
  # Four small machines of four owners, on which most jobs run.
  - name: cpu-[1-4]
    tier: cpu
    owner: lab-[1-4]
    cores: 1
    memory: 2 GiB
    stake: 10

  # Three workstations of three more, for jobs that need two cores.
  - name: workstation-[1-3]
    tier: consumer_gpu
    owner: lab-[5-7]
    cores: 2
    memory: 4 GiB
    stake: 20

  # The computing centre is trusted: it decides disputes and votes that reach no quorum, and runs
  # nothing else. Under the policy arbitrated it would also audit a share of all results.
  - name: hpc-[1-2]
    tier: hpc
    owner: computing-centre
    site: annex
    cores: 2
    memory: 4 GiB
    stake: 100

# Two replicas on nodes of two owners must agree. A job may ask for more.
validation:
  policy: fixed
  target_nresults: 2
  min_quorum: 2
  trusted_tier: hpc

# A replica costs 0.01 credits and 0.001 for each second of a core; twice that on a workstation and
# four times that in the computing centre. A conviction takes a node's whole stake.
credits:
  price: flat_per_tier:rates=3600000/7200000/14400000,fixed=10000
  fee: 0.025
  stake_per_replica: 1
  # For so long a verdict can be disputed, for a bond that is lost if it stands.
  dispute_window: 1h
  bond: 1

sponsors:
  - {name: foundation, amount: 1000, per_job: 5, per_user: 50}

# Each user begins with so many credits.
welcome: 1000
