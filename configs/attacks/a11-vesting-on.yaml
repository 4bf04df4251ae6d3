# yaml-language-server: $schema=../../schemas/scenario.schema.json
#
# A11: nodes that build trust for long and then lie, against pay that is withheld until later results
# of the node were found good. Nodes only have each other.
# The defence is on.

name: a11-vesting-on

workload:
  synthetic: {jobs: 60000, load: 0.6, tier: cpu}

platform: platforms/a11-volunteers.yaml
policy: fcfs+easy
seed: 3

# After 800 right answers it lies on every job, also once it is outvoted, and so is convicted.
attacker: {honest_results: 800, lie_rate: 1, lies_when_checked: true}

validation: {policy: adaptive, target_nresults: 1}

credits: {price: flat_per_tier}
economy: {cost: 0.5, stake: 0.2, registration_fee: 0.1, probation_jobs: 20}
