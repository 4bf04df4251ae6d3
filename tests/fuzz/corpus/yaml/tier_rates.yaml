name: rates
platform: cores:4
workload: {synthetic: {jobs: 10}}
validation: {screening: {demote: false}}
credits: {rates: {cpu: 1, consumer_gpu: 2, hpc: 3}}
