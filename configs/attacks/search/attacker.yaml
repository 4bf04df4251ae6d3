# yaml-language-server: $schema=../../../schemas/scenario.schema.json
#
# An attacker with a fifth of the volunteers, which collude and lie on one job in a hundred.

name: attacker
workload: {synthetic: {jobs: 200000, load: 0.3, limit: 4, users: 3, tier: cpu}}
platform: ../../platforms/unlike.yaml
validation: {policy: arbitrated, target_nresults: 1, trusted_tier: hpc}
credits: {}
economy: {cost: 0.5}
attacker: {lie_rate: 0.01, gang: 60}
