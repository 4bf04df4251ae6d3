# yaml-language-server: $schema=../../../schemas/platform.schema.json

name: busy
groups:
  - {name: home, count: 80, owners: 80, owner: home, tier: cpu, cores: 1, memory: 8 GiB}
  - {name: office, count: 1, owner: office, tier: hpc, cores: 2, memory: 64 GiB}
