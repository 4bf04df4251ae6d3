name: demo
workload:
  file: nofile.swf
  strict: yes
  first: 0
  sharing: sharde
  tiers:
    - {tier: consumer_gp, share: 0.15, gpus_per_slot: 1, max_slots: 4}
    - {min_slots: 32, share: 2}
    - {min_tier: hpc, min_slots: 32, max_slots: 3, gpu_type: a100}
    - {tier: hpc, max_time_limit: 90}
platform: cores:x
policy: {ordr: sjf, backfill: {nmae: easy, order: "a,b"}, score: [a, {name: c+d}, []]}
seed: -1
outputs: out
