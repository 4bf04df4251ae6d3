# yaml-language-server: $schema=../../schemas/study.schema.json
#
# Which priority weights and backfill interval give the campus site the lowest slowdown, without a
# much longer wait for any job? Tuned on the first 25 minutes and judged on the last 15.
# `nexa tune apply configs/studies/campus-priorities.yaml` then prints the lines for slurm.conf.

name: campus-priorities
seed: 1

scenario:
  platform: ../sites/campus/slurm.conf
  site:
    associations: ../sites/campus/associations.txt
    qos: ../sites/campus/qos.txt
  policy:
    backfill:
      name: slurm
      weight_age: {tune: {from: 0, to: 20000, step: 500}}
      weight_fairshare: {tune: {from: 0, to: 20000, step: 500}}
      weight_job_size: {tune: {from: 0, to: 20000, step: 500}}
      bf_interval: {tune: {from: 5, to: 60, step: 5}}

baselines:
  slurm.conf: {policy: slurm}

# The seeds vary the phases of Slurm's timers.
training:
  - name: first
    workload: {file: ../sites/campus/sacct.txt.gz, until: '2026-12-25T18:45'}
    seeds: 8

holdout:
  - name: last
    workload: {file: ../sites/campus/sacct.txt.gz, since: '2026-12-25T18:45'}
    seeds: 8

objectives:
  - minimize: bounded_slowdown.mean

constraints:
  - {figure: wait_s.max, times_default: 1.2}

search: {runs: 600}
