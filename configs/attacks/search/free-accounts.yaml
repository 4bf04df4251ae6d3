# yaml-language-server: $schema=../../../schemas/scenario.schema.json
#
# An attacker with a fifth of the volunteers, which collude and get a new account when outvoted.

name: free-accounts
workload: {synthetic: {jobs: 200000, load: 0.3, limit: 4, users: 3, tier: cpu}}
platform: ../../platforms/unlike.yaml
validation: {policy: arbitrated, target_nresults: 1, trusted_tier: hpc}
attacker: {lie_rate: 0.03, gang: 60, when_outvoted: rejoins}
