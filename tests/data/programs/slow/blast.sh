#!/bin/bash
sequences 6 300 > genes.fa
makeblastdb -in genes.fa -dbtype nucl
head -n 2 genes.fa | blastn -db genes.fa -out hits.txt
