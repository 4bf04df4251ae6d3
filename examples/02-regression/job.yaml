# yaml-language-server: $schema=../../schemas/job.schema.json
name: regression

script: |
  /usr/bin/c++ -O2 -std=c++17 -I/usr/include/eigen3 -pthread -o regression /input/regression.cpp
  ./regression > weights.txt

inputs: [regression.cpp]

# The order in which threads add up changes the last bits, so equal bytes would be too much to ask
# for. 256 steps from one representable number to the next are a relative error of 6e-14.
outputs:
  - {path: weights.txt, comparator: "ulp:ulps=256"}

time_limit: 3m
resources: {cores: 1, memory: 1 GiB}
