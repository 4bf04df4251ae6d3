#!/bin/bash
#SBATCH --time=5
echo "started on $(date)"
start=$(date +%s%N)
seq 100 | awk '{ sum += $1 * $1 } END { print "energy", sum }' > energy.txt
echo "took $((($(date +%s%N) - start) / 1000)) us"
