# yaml-language-server: $schema=../../../schemas/platform.schema.json
#
# One volunteer in ten answers wrongly one time in ten, but never on a control job.
# Who is convicted comes back under a new identity.

name: evaders
groups:
  - name: volunteer
    count: 300
    tier: cpu
    cores: 1
    memory: 4 GiB
    owners: 300
    behaviours:
      - {kind: saboteur, share: 0.1, rate: 0.1, whitewash_after: 1, recognises_controls: true}

  # Trusted nodes that arbitrate. They are not infallible: one result in 100,000 is wrong.
  - name: arbiter
    count: 8
    tier: hpc
    cores: 16
    memory: 64 GiB
    owner: computing-centre
    behaviours:
      - {kind: sdc, min_rate: 0.00001, max_rate: 0.00001}
