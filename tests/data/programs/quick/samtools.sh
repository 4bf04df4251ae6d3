#!/bin/bash
sequences 1 300 > ref.fa
sequences 6 300 |
  awk -v OFS='\t' '!/>/ { print "r" NR, 0, "s1", 1, 60, "300M", "*", 0, 0, $0, "*" }' |
  samtools view -bT ref.fa - | samtools sort -o reads.bam
samtools index reads.bam
time samtools flagstat reads.bam
