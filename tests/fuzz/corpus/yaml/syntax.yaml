platform: &p ../x.yaml
policy:
  order: "sjf"
  score: [a, *p]
description: |
  two
  lines
? x
: >-
  folded
