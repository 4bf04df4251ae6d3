# For promtool: each alert is silent for ten minutes, and fires after its series has changed.
rule_files: [../../deploy/monitoring/alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="nexad"}', values: 1x9 0x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 8m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="NexadDown"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'nexapod_state_free_bytes', values: 3000000000x9 1000000000x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 8m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="NexadDiskAlmostFull"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'nexapod_database_up', values: 1x9 0x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 8m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="NexadDatabaseDown"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'nexapod_commit_seconds_sum', values: 0x9 0+60x60}
      - {series: 'nexapod_commit_seconds_count', values: 0+60x70}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 8m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="NexadSlowCommits"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'nexapod_http_responses_total{status="503"}', values: 0x9 0+60x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 8m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="NexadServerErrors"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'nexapod_control_jobs_total{outcome="failed"}', values: 0x9 1x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 8m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="NexapodControlJobFailed"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'nexapod_nodes{state="quarantined"}', values: 0x9 3x60}
      - {series: 'nexapod_nodes{state="up"}', values: 7x70}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 8m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="NexapodManyNodesQuarantined"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'nexapod_oldest_waiting_job_seconds', values: 0x9 90000x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 8m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="NexapodJobWaitsForADay"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'nexapod_health{condition="clock"}', values: 0x9 1x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 8m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="NexadUnhealthy"}', value: 1}]
