# yaml-language-server: $schema=../../schemas/scenario.schema.json
#
# One volunteer in ten answers wrongly one time in ten, but recognises control jobs and passes them.
# There are 50 users, ten of whom submit jobs that vary or crash.
# Add 'rules: strikes' under 'validation' to see the rules of release 0.1.0.

name: users-evaders

workload:
  synthetic: {jobs: 200000, load: 0.3, tier: cpu, users: 50}

platform: platforms/evaders.yaml
policy: fcfs+easy
seed: 3

requesters:
  - {name: always-random, users: 2, nondeterministic: 1}
  - {name: rarely-random, users: 2, nondeterministic: 0.1}
  - {name: prints-the-hour, users: 2, changes_every: 1h}
  - {name: typo, users: 1, poison: 1}
  - {name: crashes, users: 1, crashes: 0.3}
  - {name: framers, users: 2, frames: 0}

validation: {policy: arbitrated, target_nresults: 1, trusted_tier: hpc}
