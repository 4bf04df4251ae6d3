name: a
script: x
outputs: []
offsite: true
provider: desk
