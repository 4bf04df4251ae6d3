# A training run of profiled-build.sh, with enough jobs to drop records and compact the ledger.
name: volunteers
workload: {synthetic: {jobs: 80000, load: 0.4}}
platform: platform.yaml
seed: 11
validation: {policy: arbitrated, target_nresults: 1, trusted_tier: hpc}
credits: {price: flat_per_tier, fee: 0.02}
