# For Snakemake 7: snakemake --profile THIS_DIRECTORY
# Runs each job twice, and holds its files back until they agree. That stops a wrong result.
cluster: >-
  sbatch --parsable --nexa-redundancy=2
  --cpus-per-task={threads} --mem={resources.mem_mb}M --time={resources.runtime}
cluster-cancel: scancel
default-resources: [mem_mb=1000, runtime=60]
jobs: 100
latency-wait: 60
