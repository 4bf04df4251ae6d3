#!/bin/bash
{
  printf '##fileformat=VCFv4.2\n##contig=<ID=1>\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n'
  seq 40 | awk -v OFS='\t' '{ print 1, 17 * $1, ".", "A", "G", $1 * 7 % 60, ".", "." }'
} | bcftools view -i 'QUAL>20' -Oz -o calls.vcf.gz
bcftools stats calls.vcf.gz
