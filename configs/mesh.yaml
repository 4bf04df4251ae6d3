# yaml-language-server: $schema=../schemas/cluster.schema.json
#
# A cluster whose work is done by contributors' agents; see docs/admin/http-api.md. The two nodes
# below run on nexad's machine, and only arbitrate and audit.

name: nexapod.local/mesh

nodes:
  - {name: "centre-[1-2]", tier: hpc, owner: centre, cores: 2, memory: 4 GiB, stake: 100}

agents:
  min_stake: 10

# Two replicas of different owners must agree. If they do not, the centre decides. It also
# audits a share of the results. Without the two numbers below, most results of an established
# agent are accepted on its record, without a comparison.
validation:
  policy: arbitrated
  target_nresults: 2
  min_quorum: 2
  trusted_tier: hpc

# A replica earns for each core and each second that its heartbeats prove. The reward vests after the verdict.
credits:
  price: "posted_stream:per_core=true"
  stream: vested
  fee: 0.025
  stake_per_replica: 1
  dispute_window: 1h
  bond: 1

# Each user begins with so many credits, from which a contributor's stake comes.
welcome: 1000

# A task reserves its maximum cost, and a short one returns nearly all of it. So an array needs
# credits for only one task, and the others start as credits return.
prepaid_tasks: 1
