name: offsite
script: echo hello > out.txt
outputs: [out.txt]
offsite: true
provider: desk-1
