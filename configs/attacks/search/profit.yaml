# yaml-language-server: $schema=../../../schemas/study.schema.json
#
# Which strategy earns most under the default rules, relative to honest work on the same machines at
# the same price? Computing costs half of what it earns, and a lie costs nothing.

name: profit

scenario:
  workload: {synthetic: {jobs: 80000, load: 0.3, limit: 4, users: 3, tier: cpu}}
  platform: ../../platforms/unlike.yaml
  validation: {policy: arbitrated, target_nresults: 1, trusted_tier: hpc}
  credits: {}
  economy: {cost: 0.5, probation_jobs: 0}
  attacker:
    keeps_owner: true
    gang: 60
    lie_rate: {tune: [0, {tune: {from: 0.002, to: 0.2, scale: log, step: 0.001}}]}
    honest_results: {tune: {from: 0, to: 240, step: 20}}
    when_outvoted: {tune: [goes_on, stops, rejoins]}
    rejoin_after: {tune: [0, 30, 150]}
    delay: {tune: [1, {tune: {from: 1.05, to: 4, scale: log, step: 0.05}}]}
    delayed: {tune: [1, 0.3, 0.03]}
    delays_checks: {tune: [false, true]}
    cores: {tune: [1, 2]}
    memory: {tune: [1, 0.95]}
    speed: {tune: [1, 3, 0.3]}

baselines:
  honest: {attacker: {}}

training: [{name: unlike, seeds: 2}]
holdout: [{name: unlike, seeds: 6}]
objectives: [{maximize: attack.profit_ratio}]
search: {runs: 120, batch: 10, first_blocks: 2, finalists: 1, wave: 2}
