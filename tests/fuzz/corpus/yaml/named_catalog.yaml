name: named
catalog: tiers.yaml
groups: [{name: a, count: 2, tier: cpu, cores: 1, memory: 1 GiB}]
