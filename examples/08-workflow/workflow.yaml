# yaml-language-server: $schema=../../schemas/workflow.schema.json
name: oscillator
steps:
  # One task for each row, which gets $sample, $frequency and $damping.
  measure:
    array: {csv: samples.csv, name_by: sample}
    script: python3 /input/oscillator.py measure "$sample" "$frequency" "$damping" > signal.txt
    inputs: [oscillator.py]
    outputs: [signal.txt]
    time_limit: 1m
    resources: &small {memory: 128 MiB, disk: 16 MiB}
    offsite: true

  # Each task waits only for the signal of its own sample.
  fit:
    array: {follow: measure}
    script: python3 /input/oscillator.py fit /input/signal.txt > fit.txt
    inputs: [oscillator.py, step://measure/signal.txt]
    outputs: [fit.txt]
    time_limit: 1m
    resources: *small
    offsite: true

  report:
    script: python3 /input/oscillator.py report /input/fit > fits.csv
    inputs: [oscillator.py, step://fit]
    outputs: [fits.csv]
    time_limit: 1m
    resources: *small
    offsite: true
