name: x
workload: {synthetic: {min_run_time: 2h, max_run_time: 1h, tier: cpus}}
platform: cores:0
requesters: [{name: a}, {name: a, budget: -1}]
economy: {present: 2}
availability: [{group: a}, {mean_up: 1h, system: 2}]
coordinator: {bank_down: [{from: 1h, for: 2h}, {from: 3h, for: 1s}]}
defences: {commit_reveal: salty}
validation: {policy: fixed, min_quorum: 9, max_total_results: 3, distinct: [machine, machine]}
