# For Snakemake 8 and later, with snakemake-executor-plugin-slurm. See config.yaml.
executor: slurm
default-resources:
  slurm_extra: "'--nexa-redundancy=2'"
  mem_mb: 1000
  runtime: 60
jobs: 100
latency-wait: 60
