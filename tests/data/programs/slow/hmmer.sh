#!/bin/bash
sequences 6 100 > genes.fa
hmmbuild --dna --informat afa genes.hmm genes.fa
hmmsearch --tblout hits.tsv genes.hmm genes.fa
