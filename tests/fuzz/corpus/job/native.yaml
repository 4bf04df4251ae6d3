name: mpi
command: [srun, ./heat]
outputs: [.]
isolation: native
native: {directory: /home/me/run, snapshot: job-12, writable: [/scratch/me]}
resources: {nodes: 2, tasks: 8, exclusive: true}
slurm: {partition: batch, constraint: "ib&(amd|intel)", exclude: n7, nodelist: "n[1-2]",
        request: time_limit=30 cpus=8 tasks=8}
