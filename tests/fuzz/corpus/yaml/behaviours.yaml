# A platform with every kind of behaviour. A node has one hostile behaviour at the most.
name: behaviours
groups:
  - {name: a, count: 20, tier: cpu, cores: 1, memory: 4 GiB, owners: 20, owner: v, site: s,
     rack: r1, host_class: x86-64-v4, behaviours: [
      {kind: noisy, class_offset: 0.2, noise: 0.05, families: 0.5},
      {kind: sdc, count: 3, min_rate: 0.01, max_rate: 0.1, repeatable: 0.5},
      {kind: class_defect, defect: 1, jobs: 0.01, job_class: 2},
      {kind: flaky, mtbf: 10h},
      {kind: straggler, rate: 0.1, slowdown: 10},
      {kind: lazy, count: 1, rate: 0.1, forges_header: true},
      {kind: guesser, count: 1, rate: 1, plausible_answers: 1000},
      {kind: copier, count: 1, rate: 1, wait: 10m, searchable_bits: 40},
      {kind: saboteur, share: 0.1, rate: 0.1, whitewash_after: 1, whitewash_rest: 1h,
       recognises_controls: true},
      {kind: targeted, count: 1, rate: 1, jobs: 0.01, min_value: 2.5, job_class: 1},
      {kind: biased, count: 1, bias: 0.9},
      {kind: colluder, count: 2, group: 1, jobs: 0.1},
      {kind: sleeper, count: 1, build: 10, betrayals: 2, rate: 1, group: 1, counts_unchecked: true},
      {kind: hoarder, count: 1, rate: 1},
      {kind: time_forger, count: 1, skew: 1h, backwards: 0.1},
      {kind: replayer, count: 1, rate: 0.1, resends: 1},
      {kind: signature_forger, count: 1, rate: 1},
      {kind: overclaimer, count: 1, claim: 1.5},
      {kind: cherry_picker, count: 1, longest: 30m},
      {kind: stolen_key, count: 1, stolen_at: 1h, revoked_after: 1d, rate: 1},
      {kind: wrong_shape, count: 1, rate: 0.1},
      {kind: checker_exploit, count: 1, rate: 0.01},
      {kind: opportunist, count: 1, rate: 1}]}
