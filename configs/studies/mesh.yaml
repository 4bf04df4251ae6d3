# yaml-language-server: $schema=../../schemas/study.schema.json
#
# Which matching, checking and rewards give the cheapest valid result on a mesh of 10,000 nodes,
# without more wrong results, slower jobs or providers who leave?
# Judged on other liars and other seeds.

name: mesh
seed: 1

scenario:
  workload:
    synthetic:
      jobs: 100000
      load: 0.15
      users: 200
      mix:
        - {share: 0.85, memory: 2 GiB}
        - {share: 0.10, cores: 2, gpus: 1, memory: 8 GiB}
        - {share: 0.05, slots: 4, cores: 4, memory: 8 GiB}
  policy:
    backfill: easy
    score:
      - lowest_tier
      - {name: trusted_first, weight: {tune: {from: 0, to: 2, step: 0.25}}}
      - {name: fastest_first, weight: {tune: {from: 0, to: 4, step: 0.5}}}
  validation:
    policy: arbitrated
    target_nresults: 1
    trusted_tier: hpc
    newcomer_results: {tune: {from: 3, to: 40, scale: log, step: 1}}
    audit_numerator: {tune: {from: 0, to: 20, step: 1}}
  credits:
    price: flat_per_tier
    fee: 0.025
    not_needed: {tune: {from: 0, to: 1, step: 0.05}}
    inconclusive: {tune: {from: 0, to: 1, step: 0.05}}
  economy: {cost: 0.5, review_every: 10m}

baselines:
  default:
    policy: fcfs+easy
    validation: {policy: arbitrated, target_nresults: 1, trusted_tier: hpc}
    credits: {price: flat_per_tier, fee: 0.025}

training:
  - {name: rare-lies, platform: ../platforms/mesh.yaml, seeds: 3}

holdout:
  - {name: frequent-lies, platform: ../platforms/mesh-holdout.yaml, seeds: 6}

objectives:
  - minimize: credits.cost_per_valid_result

constraints:
  - {figure: wrong_accepted, times_default: 1}
  - {figure: turnaround_s.mean, times_default: 1.1}
  - {figure: credits.providers.left, at_most: 100}

search: {runs: 90}
