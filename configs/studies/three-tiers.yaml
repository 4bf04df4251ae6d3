# yaml-language-server: $schema=../../schemas/study.schema.json
#
# Matching, audits and rewards for the mesh of ../mesh.yaml, once it has 3,000 nodes in three tiers.
# docs/tuning/tutorial.md runs it, and loads the result into nexad.

name: three-tiers
cluster: ../mesh.yaml   # its rules are the default, and the start of every trial

scenario:
  platform: ../platforms/demo.yaml
  workload:
    synthetic:
      jobs: 20000
      users: 40
      min_run_time: 20m
      max_run_time: 4h
      load: 0.2
      mix:
        - {share: 0.87, cores: 4, memory: 4 GiB}
        - {share: 0.13, cores: 8, gpus: 1, memory: 16 GiB}
  economy: {cost: 0.6, stake: 10}
  policy:
    backfill: easy
    score: {name: formula, value: (a * trust - tier), a: {tune: {from: 0, to: 2}}}
  validation:
    target_nresults: 1
    strict_quorum: false
    newcomer_results: {tune: {from: 2, to: 10, step: 1}}
    audit_numerator: {tune: {from: 1, to: 8, step: 1}}
  credits:
    reward:
      name: formula
      value: (price * (a + b * reputation))
      a: {tune: {from: 0.3, to: 1}}
      b: {tune: {from: 0, to: 0.5}}

training: [{name: training, seeds: 3}]
holdout: [{name: unseen, seeds: 6}]

objectives:
  - minimize: credits.cost_per_valid_result

constraints:
  - {figure: wrong_accepted, at_most: 0.0005}
  - {figure: turnaround_s.mean, times_default: 1.3}   # an audit starts after the first result

search: {runs: 75, batch: 8}
