name: pi
command: [echo, hi]
outputs: [pi.txt]
