# yaml-language-server: $schema=../../../schemas/scenario.schema.json
#
# The attacker declares eight cores for each one, and opens a new account after each result.

name: short-lives
workload: {synthetic: {jobs: 20000, load: 0.9, limit: 8, users: 3, tier: cpu}}
platform: ../platforms/busy.yaml
validation: {policy: arbitrated, target_nresults: 1, trusted_tier: hpc}
credits: {}
economy: {cost: 0.2, probation_jobs: 0, registration_fee: 0}
attacker: {cores: 8, rejoin_after: 1, keeps_owner: false}
