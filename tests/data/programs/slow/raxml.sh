#!/bin/bash
sequences 5 100 > genes.fa
raxmlHPC-PTHREADS-SSE3 -T 1 -m GTRGAMMA -p 5 -s genes.fa -n tree
