# yaml-language-server: $schema=../../schemas/scenario.schema.json
#
# 40 minutes of a real Slurm 22.05.8 with 15 emulated nodes, whose 1,100 jobs only sleep. The
# summary puts the simulated waits beside the recorded ones. See docs/tuning/your-site.md.

name: campus
workload: {file: ../sites/campus/sacct.txt.gz}
platform: ../sites/campus/slurm.conf
site:
  associations: ../sites/campus/associations.txt
  qos: ../sites/campus/qos.txt
policy: slurm
