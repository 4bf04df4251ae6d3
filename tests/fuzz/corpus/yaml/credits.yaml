# A scenario whose jobs are paid for.
name: credits
workload:
  synthetic: {jobs: 50, tier: cpu, mix: [{share: 3}, {slots: 2, cores: 1, gpus: 0, memory: 1 KiB, tier: cpu}]}
platform: cores:4
validation: {policy: adaptive, target_nresults: 1}
credits:
  pays_for: work
  unverified: 0.25
  lowest_price: 0.2
  highest_price: 2
  price: posted_stream
  reward: quality_weighted
  fee: 0.05
  arbitration_copies: 2
  late: 0.5
  not_needed: 1
  inconclusive: 0.25
  stream: vested
  stream_grace: 30s
  dispute_window: 1h
  longest_vesting: 30d
  slash: 0.5
  stake_per_replica: 0.1
  bond: 2
  dispute_timeout: 1d
