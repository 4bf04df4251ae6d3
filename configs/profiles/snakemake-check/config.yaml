# For Snakemake 7: snakemake --profile THIS_DIRECTORY
# Checks each job after it has run. A wrong result is reported, and later rules may have used it.
cluster: >-
  sbatch --parsable --nexa-check
  --cpus-per-task={threads} --mem={resources.mem_mb}M --time={resources.runtime}
cluster-cancel: scancel
default-resources: [mem_mb=1000, runtime=60]
jobs: 100
latency-wait: 60
