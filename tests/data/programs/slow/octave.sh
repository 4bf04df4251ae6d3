#!/bin/bash
octave-cli --no-history --eval \
  "tic; e = eig(hilb(6)), toc; disp(datestr(now)); save e.txt e; save -v7 e.mat e"
