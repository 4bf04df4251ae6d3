name: own
tiers:
  - {name: small, formerly: [cpu], doc: Any., any_of: [{name: any, all_of: {physical_cores: 1}}]}
  - name: large
    doc: Every metric.
    min_benchmark: 500
    any_of:
      - name: all
        all_of: {packages: 2, hardware_threads: 4, numa_nodes: 2, memory: 1 GiB, gpus: 2,
                 datacenter_gpus: 1, consumer_gpus: 1, gpu_memory: 1 GiB, rdma_networks: 1,
                 network_mbit: 100, x86_64_level: 3, gflops: 1, memory_bandwidth: 1}
capabilities: []
groups: [{name: a, count: 2, tier: large, cores: 1, memory: 1 GiB}]
