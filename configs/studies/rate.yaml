# yaml-language-server: $schema=../../schemas/study.schema.json
#
# The lowest rate at which the mesh of ../mesh.yaml loses at most 75 of its 300 providers.
# docs/tuning/rewards.md runs it.

name: rate
cluster: ../mesh.yaml

scenario:
  platform: ../platforms/unlike.yaml
  workload: {synthetic: {jobs: 10000, load: 0.3, limit: 4, tier: cpu}}
  economy: {cost: 0.5, cost_spread: 0.8, review_every: 1h, stake: 10, probation_jobs: 0}
  credits:
    price: {name: posted_stream, per_core: true, rate: {tune: {from: 100, to: 300, step: 20}}}

training: [{name: training, seeds: 3}]
holdout: [{name: unseen, seeds: 6}]

objectives:
  - minimize: credits.cost_per_valid_result

constraints:
  - {figure: credits.providers.left, at_most: 75}

search: {sampler: grid, runs: 40}
