name: volunteers
groups:
  - {name: cpu, count: 900, owners: 800, tier: cpu, cores: 4, memory: 16 GiB,
     behaviours: [{kind: saboteur, share: 0.05, rate: 0.2}]}
  - {name: gpu, count: 200, owners: 200, tier: consumer_gpu, cores: 8, memory: 32 GiB,
     gpus: {type: rtx4090, count: 1}}
  - {name: hpc, count: 20, owner: centre, tier: hpc, cores: 64, memory: 256 GiB}
