# yaml-language-server: $schema=../../schemas/study.schema.json
#
# Matching, validation and rewards together, against the attacker's best response to each. A result
# is to cost less than under the default, with at most 0.2 % wrong and no gain from cheating.
# `nexa tune apply` writes a file that a cluster file can name as its `policy`.

name: joint
seed: 1

scenario:
  workload: {synthetic: {jobs: 30000, load: 0.3, limit: 4, users: 3, tier: cpu}}
  platform: ../platforms/market.yaml
  policy: {tune: [fcfs+easy, fcfs+easy+cheapest_first]}
  validation:
    policy: arbitrated
    target_nresults: 1
    trusted_tier: hpc
    newcomer_results: {tune: {from: 3, to: 20, step: 1}}
    audit_numerator: {tune: {from: 4, to: 24, step: 1}}
    p_trusted: {tune: {from: 0.01, to: 0.1, step: 0.005}}
  credits:
    price:
      tune: ["posted_stream:rate=224,per_core=true", "posted_stream:rate=252,per_core=true",
             "posted_stream:rate=280,per_core=true"]
    reward: {tune: [as_priced, "quality_weighted:floor=8000,cap=10000"]}
  economy: {cost: 0.35, cost_spread: 0.5, review_every: 4h, probation_jobs: 0}

adversary:
  attacker:
    keeps_owner: true
    gang: 12
    lie_rate: {tune: {from: 0.003, to: 0.1, scale: log, step: 0.001}}
    honest_results: {tune: {from: 0, to: 400, step: 20}}
    when_outvoted: {tune: [goes_on, stops, rejoins]}
    price: {tune: [1, 0.5]}
  objectives: [{maximize: wrong_accepted}]
  runs: 40
  rounds: 2

baselines:
  default:
    policy: fcfs+easy
    validation: {policy: arbitrated, target_nresults: 1, trusted_tier: hpc}
    credits: {price: "posted_stream:rate=280,per_core=true"}

training: [{name: market, seeds: 4}]
holdout: [{name: market, seeds: 8}]

objectives:
  - minimize: credits.cost_per_valid_result

constraints:
  - {figure: wrong_accepted, at_most: 0.002}
  - {figure: attack.profit_ratio, at_most: 1.02}
  - {figure: credits.providers.left, at_most: 6}

search: {runs: 60, batch: 10, first_blocks: 1, finalists: 4, wave: 2}
