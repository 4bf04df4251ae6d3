name: gather
script: ls /input/fits > list
outputs: [list]
array: {follow: fit, name_by: [index, A]}
inputs:
  - from: job://2_all
    name: fits
    gathered: {indexes: 0-2, jobs: "2-3,9", naming: {variables: [A], name_by: [index], digits: 1}}
