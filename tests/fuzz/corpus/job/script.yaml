name: sums
script: |
  set -e
  seq 10 > out/n.txt
outputs: [out]
deadline: 2d
software: [/opt/heat]
