groups:
  - name: nexapod
    rules:
      - alert: NexadDown
        expr: up{job="nexad"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: nexad does not answer, or the metrics token has expired.
      - alert: NexadDiskAlmostFull
        expr: nexapod_state_free_bytes < 2e9
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The state directory has less than 2 GB free. Purge jobs, or set retention limits.
      - alert: NexadDatabaseDown
        expr: nexapod_database_up == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Lists and statements are read without the database. Nothing is lost.
      - alert: NexadSlowCommits
        expr: rate(nexapod_commit_seconds_sum[5m]) / rate(nexapod_commit_seconds_count[5m]) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The disk of the state directory is slow, and all requests wait for it.
      - alert: NexadServerErrors
        expr: sum(rate(nexapod_http_responses_total{status=~"5.."}[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Requests fail on the server. See the log, and the limit on connections.
      - alert: NexapodControlJobFailed
        expr: increase(nexapod_control_jobs_total{outcome="failed"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: A node has failed a control job. 'nexa node list' shows the evidence.
      - alert: NexapodManyNodesQuarantined
        expr: sum(nexapod_nodes{state="quarantined"}) / sum(nexapod_nodes) > 0.2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: More than a fifth of the nodes are quarantined.
      - alert: NexapodJobWaitsForADay
        expr: nexapod_oldest_waiting_job_seconds > 86400
        for: 15m
        labels: {severity: info}
        annotations:
          summary: A job has waited for a day. 'nexa explain' says why.
      - alert: NexadUnhealthy
        expr: nexapod_health > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The condition {{ $labels.condition }} is not ok. See 'nexa cluster health'.
