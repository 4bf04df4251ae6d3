# A scenario with every section that describes a simulated world.
name: world
workload:
  synthetic: {model: independent, jobs: 500, min_run_time: 30s, max_run_time: 2m, limit: 1.5,
              load: 0.75, cores: 2, users: 3, tier: cpu}
platform: cores:4
policy: fcfs+easy
seed: 7
requesters:
  - {name: griefers, share: 0.1, budget: 20, bounty: 0.5, poison: 0.01, cancels: 0.2,
     cancels_at: 0.5, withholds: true, disputes: 1, notices: 0.3, slanders: 0.4, burst: 1000}
  - {name: varying, users: 2, nondeterministic: 0.1, changes_every: 1h, crashes: 0.3, frames: 0}
  - {name: others}
economy: {review_every: 12h, cost: 0.01, cost_spread: 0.5, idle_cost: 0.001, stake: 5, registration_fee: 2,
          patience: 4, horizon: 7, probation_jobs: 8, present: 0.5}
availability:
  - {group: node, mean_up: 10h, mean_down: 30m, up_shape: 0.7, down_shape: 2}
  - {trace: failures.csv, system: 20}
defences: {commit_reveal: none, output_header: false, domain_placement: false,
  identity_cost: false, audit_floor: false, vesting: false, backtracking: false,
  value_weighting: false, cross_class: false, in_flight_cap: false,
  poison_stop: false, ledger_time: false, signature_checks: false,
  usage_by_peers: false, dispute_bond: false, witness: false, strict_structure: false,
  sandbox: false}
coordinator:
  skip_audits: 0.5
  favoured_group: node
  fork_at: 100
  backdate: 5m
  bank_down: [{from: 1h, for: 10m}, {from: 2h, for: 1s}]
validation: {policy: arbitrated, target_nresults: 1, trusted_tier: hpc}
attacker: {share: 0.1, lie_rate: 0.01, lies_when_checked: true, honest_results: 20, gang: 3,
           when_outvoted: rejoins, rejoin_after: 100, keeps_owner: true, delay: 1.5, delayed: 0.5,
           delays_checks: true, cores: 2, memory: 0.9, speed: 2, price: 0.5, on_call: 0.5,
           rare_class: true}
