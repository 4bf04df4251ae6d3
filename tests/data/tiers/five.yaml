tiers:
  - {name: small, doc: Any machine., any_of: [{name: any machine, all_of: {physical_cores: 1}}]}
  - {name: medium, doc: Some memory., any_of: [{name: memory, all_of: {memory: 1 GiB}}]}
  - {name: large, doc: Much memory., any_of: [{name: memory, all_of: {memory: 64 TiB}}]}
  - {name: accelerated, doc: Many GPUs., any_of: [{name: GPUs, all_of: {gpus: 64}}]}
  - {name: referee, doc: Arbitrates., any_of: [{name: cores, all_of: {physical_cores: 9999}}]}
capabilities:
  - {name: licence, doc: Has a licence., any_of: [{name: any machine, all_of: {physical_cores: 1}}]}
