# yaml-language-server: $schema=../../../schemas/study.schema.json
#
# Which strategy leaves the most wrong results under the default rules? The attacker has a fifth of
# the volunteers' accounts, and may register its nodes under new names.

name: wrong

scenario:
  workload: {synthetic: {jobs: 200000, load: 0.3, limit: 4, users: 3, tier: cpu}}
  platform: ../../platforms/unlike.yaml
  validation: {policy: arbitrated, target_nresults: 1, trusted_tier: hpc}
  attacker:
    keeps_owner: true
    lie_rate: {tune: {from: 0.004, to: 0.2, scale: log, step: 0.001}}
    lies_when_checked: {tune: [false, true]}
    honest_results: {tune: {from: 0, to: 600, step: 20}}
    when_outvoted: {tune: [goes_on, stops, rejoins]}
    rejoin_after: {tune: [0, 100, 300]}
    gang: {tune: [1, 60]}
    on_call: {tune: [0, 0.5]}
    rare_class: {tune: [false, true]}
    cores: {tune: [1, 2]}
    memory: {tune: [1, 0.95]}

baselines:
  rare lies: {attacker: {lie_rate: 0.01, gang: 60}}

training: [{name: unlike, seeds: 2}]
holdout: [{name: unlike, seeds: 6}]
objectives: [{maximize: wrong_accepted}]
search: {runs: 120, batch: 10, first_blocks: 2, finalists: 1, wave: 2}
