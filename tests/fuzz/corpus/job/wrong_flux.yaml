version: 2
resources: [{type: node, count: 2, exclusive: true, with: [{type: slot, count: 0, unit: x, with: [{type: gpu, count: 1, with: [{type: node, count: 1}]}]}]}]
tasks: [{command: "a b", slot: none, count: {per_slot: 1, total: 2}, distribution: x}]
attributes: {system: {duration: 0, queue: q, cwd: /x, dependencies: [{scheme: afterany, value: f58}]}, user: {a: [1], nexa: {outputs: [..]}}}
