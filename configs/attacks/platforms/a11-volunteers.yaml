# yaml-language-server: $schema=../../../schemas/platform.schema.json
#
# Volunteers without a trusted tier. A scenario's attacker takes some of them.

name: a11-volunteers
groups:
  - {name: volunteer, count: 40, owners: 40, tier: cpu, cores: 1, memory: 4 GiB}
