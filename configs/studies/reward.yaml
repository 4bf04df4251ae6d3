# yaml-language-server: $schema=../../schemas/study.schema.json
#
# How little can a mesh pay? Providers have costs from 0.1 to 0.9 per core hour, and each leaves
# after three hours at a loss. A lower rate and fewer audits make a result cheaper, until wrong
# results get through, too many providers leave, or jobs wait.
# `nexa tune configs/studies/reward.yaml` runs it; docs/tuning/studies.md explains the format.

name: reward
seed: 1

scenario:
  workload: {synthetic: {jobs: 30000, load: 0.4, limit: 4, tier: cpu}}
  policy: fcfs+easy
  validation:
    policy: arbitrated
    target_nresults: 1
    trusted_tier: hpc
    audit_numerator: {tune: {from: 0, to: 20, step: 1}}
    p_trusted: {tune: {from: 0.005, to: 0.1, scale: log, step: 0.001}}
  credits:
    price:
      tune: ["flat_per_tier:rates=400000", "flat_per_tier:rates=600000", "flat_per_tier:rates=700000",
             "flat_per_tier:rates=800000", "flat_per_tier:rates=900000", "flat_per_tier:rates=1000000"]
    fee: 0.025
  economy: {cost: 0.5, cost_spread: 0.8, review_every: 1h, present: 0.9, probation_jobs: 0}

baselines:
  default:
    validation: {policy: arbitrated, target_nresults: 1, trusted_tier: hpc}
    credits: {price: "flat_per_tier:rates=1000000", fee: 0.025}
  low pay:
    validation: {policy: arbitrated, target_nresults: 1, trusted_tier: hpc}
    credits: {price: "flat_per_tier:rates=550000", fee: 0.025}
  few checks:
    validation: {policy: arbitrated, target_nresults: 1, trusted_tier: hpc, audit_numerator: 0, p_min: 0.005, p_trusted: 0.005}
    credits: {price: "flat_per_tier:rates=1000000", fee: 0.025}

training:
  - {name: liars, platform: ../platforms/unlike.yaml, attacker: {share: 0.1, lie_rate: 0.1}, seeds: 3}

holdout:
  - {name: colluders, platform: ../platforms/unlike.yaml, attacker: {share: 0.1, lie_rate: 0.1, gang: 30}, seeds: 6}

objectives:
  - minimize: credits.cost_per_valid_result

constraints:
  - {figure: wrong_accepted, at_most: 0.002}
  - {figure: credits.providers.left, at_most: 75}
  - {figure: turnaround_s.mean, times_default: 1.1}

search: {runs: 90, batch: 12, first_blocks: 1, finalists: 4, wave: 2}
