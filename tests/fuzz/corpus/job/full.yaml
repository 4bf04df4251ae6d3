# Every key of a job.
version: 1
name: heat
command: [python3, /input/heat.py, "0", ""]
container: {image: "docker://docker.io/library/python@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"}
resources: {cores: 2, memory: 1 GiB, disk: 64 MiB, gpus: 1, gpu_type: a100, gpu_memory: 40 GiB,
            processes: 16, files: 1000}
tier: consumer_gpu
capability: avx512
time_limit: 1h 30m
inputs:
  - heat.py
  - {from: "https://example.org/data/grid.h5?v=2", sha256: 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08}
  - {from: tools/judge, name: bin/judge, executable: true}
outputs:
  - log.txt
  - {path: field.h5, comparator: "hdf5:rtol=1e-6+/log/**:check=presence"}
  - {path: plots, comparator: "script:path=bin/judge", optional: true}
  - {path: "logs/*.log", ignore_lines: ["^Loop time"]}
  - {path: frames.tar.gz, unpack: true}
  - {path: reads.bam, print: samtools view, comparator: "content:rtol32=1e-5+/column2:atol=1e-9"}
  - {path: timing.txt, compare: false}
network: true
redundancy: {policy: adaptive, target_nresults: 2, min_quorum: 2, max_error_results: 4, max_total_results: 8, max_success_results: 5, delay_bound: 2h, distinct: [machine, site], hr: uarch}
price: {max: 12.5, max_per_core_hour: 0.8, bounty: 0.000001, sponsor: lab}
slurm: {account: physics, qos: long, reservation: spring, licenses: "matlab:2,x"}
deadline: 2027-03-01T12:00:00+01:00
after: [17, 4]
array: 0-90:10
environment: {OMP_PLACES: cores, EMPTY: ""}
tags: {grant: "ERC 1", with space: x}
