name: a
command: [cat, &x result.txt]
outputs: [*x]
tags: {file: *x}
