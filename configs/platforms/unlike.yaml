# yaml-language-server: $schema=../../schemas/platform.schema.json
#
# 300 volunteers with machines of four sizes and speeds, and a trusted centre.
# As with agents, the coordinator is not told how fast a volunteer's machine is.

name: unlike
groups:
  - {name: laptop, count: 90, owners: 90, owner: student, tier: cpu, cores: 1, memory: 3900 MiB, speed: 0.7, declared_speed: 1}
  - {name: desktop, count: 130, owners: 130, owner: volunteer, tier: cpu, cores: 1, memory: 8 GiB, speed: 1, declared_speed: 1}
  - {name: gaming, count: 60, owners: 60, owner: gamer, tier: cpu, cores: 2, memory: 16 GiB, speed: 1.3, declared_speed: 1}
  - {name: workstation, count: 20, owners: 20, owner: lab, tier: cpu, cores: 4, memory: 64 GiB, speed: 1.6, declared_speed: 1}
  - {name: arbiter, count: 8, owner: computing-centre, tier: hpc, cores: 16, memory: 64 GiB}
