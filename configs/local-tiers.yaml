# yaml-language-server: $schema=../schemas/cluster.schema.json
#
# Virtual nodes with tiers and capabilities of their own, for the examples 09 to 11.
name: nexapod.local/tiers

tiers:
  - {name: standard, doc: Any machine., any_of: [{name: any machine, all_of: {physical_cores: 1}}]}
  - {name: large, doc: More memory., any_of: [{name: memory, all_of: {memory: 3 GiB}}]}
capabilities:
  - {name: avx2, doc: Wide vector instructions., any_of: [{name: x86-64-v3, all_of: {x86_64_level: 3}}]}

nodes:
  - {name: "old-[1-2]", tier: standard, owner: "lab-[1-2]", memory: 2 GiB}
  - {name: "new-[1-3]", tier: standard, owner: "lab-[3-5]", memory: 2 GiB, capabilities: [avx2]}
  - {name: "large-[1-3]", tier: large, owner: "lab-[6-8]", memory: 4 GiB}

credits:
  rates: {standard: 1, large: 3}
welcome: 1000
