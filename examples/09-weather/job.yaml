# yaml-language-server: $schema=../../schemas/job.schema.json
name: weather
tier: large
software: [/opt/metpy]
script: python3 /input/cape.py > cape.txt
inputs: [cape.py]
outputs:
  - {path: cape.txt, comparator: "absrel:rtol=1e-6"}
time_limit: 3m
resources: {memory: 1 GiB}
