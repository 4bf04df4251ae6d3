#!/bin/bash
sequences 8 300 > genes.fa
iqtree2 -s genes.fa -m HKY -seed 5
