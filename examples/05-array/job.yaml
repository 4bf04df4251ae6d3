# yaml-language-server: $schema=../../schemas/job.schema.json
name: primes

# Eight jobs that differ in $NEXA_ARRAY_INDEX only. Each is validated and paid for by itself.
array: {range: 0-7, name_by: index}

command: [python3, /input/count_primes.py]
inputs: [count_primes.py]
outputs: [primes.txt]

time_limit: 1m
resources: {cores: 1, memory: 256 MiB}
