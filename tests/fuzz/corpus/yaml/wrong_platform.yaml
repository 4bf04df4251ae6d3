name: tiered
groups:
  - name: cpu
    count: 010
    tier: cpuu
    cores: 32
    memori: 128 GiB
    gpus: {type: a100, cuont: 4}
    price: 0.0200001
  - name: cpu
    name: gpu
    count: -4
    tier: hpc
    cores: "4"
    memory: 128 GB
    speed: fast
  -
    count: 6_0
