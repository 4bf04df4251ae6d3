#!/bin/bash
sequences 1 2000 > ref.fa
bwa index ref.fa
sequences 3 2000 | cut -c 1-150 | bwa mem ref.fa - > reads.sam
