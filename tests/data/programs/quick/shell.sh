#!/bin/bash
start=$(date +%s)
echo "Analysis date: $(date +%F), on $SLURMD_NODENAME in process $$"
mkdir results
awk 'BEGIN { for (i = 1; i < 9; i++) printf "mean survival time: %.2f days\n", exp(i) }' > results/a
sequences 3 20 | sed 's/^[ACGT]/predicted host: &/' | tee results/b
date > results/finished
tar czf "results-$(date +%Y%m%d_%H%M%S).tar.gz" results
dd if=/dev/zero of=/dev/null bs=1M count=20
echo "took $(($(date +%s) - start)) s, or $SECONDS"
