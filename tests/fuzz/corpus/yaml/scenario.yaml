# yaml-language-server: $schema=../../schemas/scenario.schema.json
#
# The main job of nexapod: a recorded year of the SP2 at KTH Stockholm, 28 thousand jobs, on a
# cluster with three tiers. `nexa sim run configs/scenarios/demo.yaml` runs it, `make demo` too.

name: demo

workload:
  file: ../traces/KTH-SP2-1996-2.1-cln.swf.gz   # relative to this file
  sharing: shared      # a slot is a core anywhere; whole_nodes: a slot is an idle node
  memory: ignore       # the trace says nothing of memory; requested: use what it says

  # The trace knows no tiers, so these rules map its jobs onto them. They are tried from top to
  # bottom, and the first that takes a job decides. A rule looks at the jobs that meet all of its
  # conditions (min_slots, max_slots, min_time_limit, max_time_limit) and takes the part `share` of
  # them, drawn by the seed and the number of the job; the others go on to the next rule. A job that
  # no rule takes runs on any tier.
  tiers:
    # A quarter of the small jobs are made to need one GPU per processor.
    - {tier: consumer_gpu, max_slots: 8, share: 0.25, gpus_per_slot: 1}
    # Jobs of 16 to 32 processors are the tightly coupled ones and want the fast nodes. Wider jobs
    # do not fit there and run anywhere.
    - {tier: hpc, min_slots: 16, max_slots: 32}

platform: ../platforms/tiered.yaml   # or cores:100, one class of single-core nodes

# First come, first served, where later jobs may fill gaps if they do not delay the first. The same
# as a mapping: {order: fcfs, backfill: {name: easy, order: saf}}, or the name of a policy file.
policy: fcfs+easy

seed: 1

# Relative to the folder where the command runs.
outputs:
  report: out/demo.html
  hdf5: out/demo.h5
  csv: out/demo
  json: out/demo.json
