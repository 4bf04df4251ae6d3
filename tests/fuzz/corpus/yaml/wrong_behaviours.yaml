name: x
groups:
  - {name: a, count: 2, tier: cpu, cores: 1, memory: 1 GiB, owners: 3, behaviours: [
      {kind: saboteur, share: 0.5, count: 1}, {kind: colluder, count: 2}, {kind: lazy},
      {kind: sdc, min_rate: 0.5, max_rate: 0.1}, {kind: sabotuer}, {share: 1},
      {kind: flaky, whitewash_after: 1}]}
