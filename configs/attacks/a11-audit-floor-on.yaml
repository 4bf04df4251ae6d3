# yaml-language-server: $schema=../../schemas/scenario.schema.json
#
# A11: nodes that build trust for long and then lie, against audits that never fall below a floor.
# Nodes only have each other.
# The defence is on.

name: a11-audit-floor-on

workload:
  synthetic: {jobs: 60000, load: 0.6, tier: cpu}

platform: platforms/a11-sleepers.yaml
policy: fcfs+easy
seed: 3

# Audits by record fall quickly here, so that the floor decides.
validation: {policy: adaptive, target_nresults: 1, audit_numerator: 1, p_min: 0.1}

credits: {price: flat_per_tier}
economy: {cost: 0.5, stake: 0.2, registration_fee: 0.1, probation_jobs: 20}
