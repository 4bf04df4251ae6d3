# yaml-language-server: $schema=../../schemas/platform.schema.json
#
# 60 volunteers with unlike machines and prices of their own, and a trusted centre.

name: market
groups:
  - {name: laptop, count: 20, owners: 20, owner: student, tier: cpu, cores: 1, memory: 3900 MiB, speed: 0.7, declared_speed: 1}
  - {name: desktop, count: 25, owners: 25, owner: volunteer, tier: cpu, cores: 1, memory: 8 GiB, declared_speed: 1, price: 0.7}
  - {name: gaming, count: 15, owners: 15, owner: gamer, tier: cpu, cores: 2, memory: 16 GiB, speed: 1.3, declared_speed: 1, price: 0.6}
  - {name: arbiter, count: 3, owner: computing-centre, tier: hpc, cores: 8, memory: 64 GiB}
