# Every knob of `validation`, and what other seeds leave out.
name: validation
workload:
  file: w.swf
  strict: true
  skip: 5
  first: 10
  tiers:
    - {min_tier: consumer_gpu, min_time_limit: 1m, max_time_limit: 1d, cores_per_slot: 2,
       gpus_per_slot: 1, gpu_type: t4}
platform: cores:4
policy: {order: fcfs, filter: min_trust, score: cheapest_first, backfill: {name: easy}}
validation:
  partner_wait: 2m
  policy: adaptive
  target_nresults: 1
  min_quorum: 1
  strict_quorum: false
  max_error_results: 3
  max_total_results: 10
  max_success_results: 6
  delay_bound: 1d
  distinct: [machine, owner, rack, site]
  hr: uarch
  comparator: tolerance
  p_min: 0.05
  audit_numerator: 8
  p_trusted: 0.04
  p_trusted_newcomers: 0.1
  newcomer_results: 10
  newcomer_share: 0.05
  established_quantile: 0.5
  value_weight_max: 20
  p_arbiter: 0.05
  max_arbiters: 5
  cross_class: 0.01
  class_mismatches: 3
  class_clean_samples: 1000
  suspected_share: 0.05
  epoch: 1d
  vest_results: 300
  strikes_to_expel: 2
  rules: attribution
  controls_per_loss: 3
  control_interval: 10m
  keep_off_after: 3
  confirm_submitters: 3
  evidence_memory: 30d
  nondeterministic_for: 7d
  check_budget: 600
  check_share: 0.05
  circuit_breaker: 0.25
  poison_alike: 2
  strike_memory: 10000
  soft_strikes_to_hard: 3
  soft_strike_window: 100
  crowd_blame: 0.8
  rerun_after_strike: true
  poison_errors: 3
  poison_nodes: 3
  errors: {after: 3, first: 10m, longest: 7d}
  wrong: {after: 1, first: 1h, longest: 7d}
  late: {after: 3, first: 30m, longest: 7d}
  in_flight_at_first: 64
  admission_burst: 64
  admission_period: 1h
  forget: 0.01
  theta: 0.99
  assumed_faulty: 0.2
  odds_per_domain: 99
  boinc_trusted_from: 10
  poco_trust: 100
  trusted_tier: hpc
  value: 1.25
  screening: {share: 0.001, period: 1d}
  job_classes: 10
  answer_bits: 64
  recognises_machines: false
