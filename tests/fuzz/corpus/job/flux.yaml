version: 1
resources:
  - type: node
    count: 1
    exclusive: false
    with:
      - type: slot
        count: 2
        label: task
        exclusive: true
        with: [{type: core, count: 2}, {type: gpu, count: 1}]
tasks:
  - command: [app, "it's"]
    slot: task
    count: {total: 1}
attributes:
  system:
    duration: 3600.5
    cwd: /work
    environment: {A: 1, SHELL: ~}
    dependencies: [{scheme: afterok, value: "17"}]
    constraints: {properties: [avx512]}
    job: {name: my job, project: x}
  user:
    grant: 7
    nexa: {outputs: [a.h5], tier: hpc, resources: {memory: 2 GiB}, redundancy: {min_quorum: 3}}
