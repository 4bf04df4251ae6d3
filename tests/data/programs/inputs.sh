#!/bin/bash
# Precedes each script in quick/ and slow/, which run real programs with their stock output.
set -e
export OMP_NUM_THREADS=1 OPENBLAS_NUM_THREADS=1 PATH=/usr/bin:$PATH

# sequences COUNT LENGTH: related DNA sequences in FASTA format
sequences() {
  awk -v count="$1" -v size="$2" 'BEGIN {
    srand(7)
    for (s = 1; s <= count; s++) {
      text = ""
      for (i = 1; i <= size; i++) {
        if (s == 1 || rand() < 0.08) base[i] = substr("ACGT", int(rand() * 4) + 1, 1)
        text = text base[i]
      }
      printf ">s%d\n%s\n", s, text
    }
  }'
}
