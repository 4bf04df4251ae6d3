# yaml-language-server: $schema=../../schemas/job.schema.json
name: samtools

script: |
  samtools view -u -F UNMAP /input/reads.sam | samtools sort -o sorted.bam
  samtools index sorted.bam
  samtools idxstats sorted.bam > counts.tsv

inputs: [reads.sam]
outputs: [sorted.bam, sorted.bam.bai, counts.tsv]
time_limit: 1m
