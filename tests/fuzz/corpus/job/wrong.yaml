nam: pi
command: echo hi
script: x
resources: {cores: 010, memroy: 1 GiB, gpu_type: x}
time_limit: 90
inputs: [{from: "http://example.org/x"}, "s3://b/k", /a, "../.."]
outputs: [../x, a/b, a, {path: r, comparator: "script:path=none"}, {path: s, comparator: ulps}]
network: yes
redundancy: {min_quorum: 9, max_total_results: 3, distinct: [owner, owner]}
price: {max: -1}
deadline: 2027-03-01
after: [1, 1]
array: 0-99999
environment: {NEXA_JOB_ID: 1, 2X: b}
container: {image: "docker://python:3"}
cores: 2
