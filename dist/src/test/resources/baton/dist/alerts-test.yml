# For `promtool test rules`: every alert fires on its symptom, and none on a healthy cluster.
rule_files: [../../../../../monitoring/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'baton_leader{job="baton",instance="ctl1"}', values: 0x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonNoLeader
        exp_alerts:
          - exp_labels: {job: baton, severity: critical}
            exp_annotations:
              summary: No controller leads. No job can be submitted or started.
  - interval: 1m
    input_series:
      - {series: 'up{job="baton",instance="ctl1"}', values: 0x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonControllerDown
        exp_alerts:
          - exp_labels: {job: baton, severity: warning, instance: ctl1}
            exp_annotations:
              summary: The controller does not answer.
  - interval: 1m
    input_series:
      - {series: 'up{job="baton",instance="ctl1"}', values: 0x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonAllControllersDown
        exp_alerts:
          - exp_labels: {job: baton, severity: critical}
            exp_annotations:
              summary: No controller answers.
  - interval: 1m
    input_series:
      - {series: 'baton_log_flush_seconds{job="baton",instance="ctl1"}', values: 2x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonSlowDisk
        exp_alerts:
          - exp_labels: {job: baton, severity: warning, instance: ctl1}
            exp_annotations:
              summary: Writes to the log take a second or more.
  - interval: 1m
    input_series:
      - {series: 'baton_memory_used_ratio{job="baton",instance="ctl1"}', values: 0.9x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonHeapNearlyFull
        exp_alerts:
          - exp_labels: {job: baton, severity: warning, instance: ctl1}
            exp_annotations:
              summary: The heap is nearly full.
  - interval: 1m
    input_series:
      - {series: 'baton_time_ahead_seconds{job="baton",instance="ctl1"}', values: 7200-30x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonTimeAhead
        exp_alerts:
          - exp_labels: {job: baton, severity: warning, instance: ctl1}
            exp_annotations:
              summary: The cluster's time is ahead of the clock. Time limits expire late.
  - interval: 1m
    input_series:
      - {series: 'baton_snapshot_failures{job="baton",instance="ctl1"}', values: 1x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonSnapshotsFail
        exp_alerts:
          - exp_labels: {job: baton, severity: warning, instance: ctl1}
            exp_annotations:
              summary: Snapshots fail, so the log keeps growing.
  - interval: 1m
    input_series:
      - {series: 'baton_slurm_conf_differs{job="baton",instance="ctl1"}', values: 1x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonSlurmConfDiffers
        exp_alerts:
          - exp_labels: {job: baton, severity: warning, instance: ctl1}
            exp_annotations:
              summary: The slurm.conf of this host is not the one in force.
  - interval: 1m
    input_series:
      - {series: 'baton_set_aside{job="baton",instance="ctl1"}', values: 1x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonRecordSetAside
        exp_alerts:
          - exp_labels: {job: baton, severity: warning, instance: ctl1}
            exp_annotations:
              summary: A bug made the controller set a record aside. See its log.
  - interval: 1m
    input_series:
      - {series: 'baton_commands_failed_total{job="baton",instance="ctl1"}', values: 0+1x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonCommandsFail
        exp_alerts:
          - exp_labels: {job: baton, severity: warning}
            exp_annotations:
              summary: Commands were refused because of a bug. See the log.
  - interval: 1m
    input_series:
      - {series: 'baton_effects_owed{job="baton",instance="ctl1"}', values: 500x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonNodesDoNotAnswer
        exp_alerts:
          - exp_labels: {job: baton, severity: warning}
            exp_annotations:
              summary: Hundreds of messages to nodes are not answered.
  - interval: 1m
    input_series:
      - {series: 'baton_slurmdbd_queue{job="baton",instance="ctl1"}', values: 5x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonSlurmdbdQueue
        exp_alerts:
          - exp_labels: {job: baton, severity: warning}
            exp_annotations:
              summary: Accounting records wait for slurmdbd.
  - interval: 1m
    input_series:
      - {series: 'baton_slurmdbd_dropped_total{job="baton",instance="ctl1"}', values: 0x90}
      - {series: 'baton_slurmdbd_refused_total{job="baton",instance="ctl1"}', values: 0+1x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonSlurmdbdRecordsLost
        exp_alerts:
          - exp_labels: {job: baton, severity: critical}
            exp_annotations:
              summary: Accounting records were dropped or refused.
  - interval: 1m
    input_series:
      - {series: 'baton_jobcomp_queue{job="baton",instance="ctl1"}', values: 5x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonJobCompQueue
        exp_alerts:
          - exp_labels: {job: baton, severity: warning}
            exp_annotations:
              summary: Job completion records wait for delivery.
  - interval: 1m
    input_series:
      - {series: 'baton_jobcomp_dropped_total{job="baton",instance="ctl1"}', values: 0+1x90}
      - {series: 'baton_jobcomp_refused_total{job="baton",instance="ctl1"}', values: 0x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonJobCompRecordsLost
        exp_alerts:
          - exp_labels: {job: baton, severity: warning}
            exp_annotations:
              summary: Job completion records were dropped or refused.
  - interval: 1m
    input_series:
      - {series: 'baton_job_submit_lua_failures_total{job="baton",instance="ctl1"}', values: 0+1x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonJobSubmitLuaFails
        exp_alerts:
          - exp_labels: {job: baton, severity: warning, instance: ctl1}
            exp_annotations:
              summary: Calls of job_submit.lua fail.
  - interval: 1m
    input_series:
      - {series: 'baton_cluster_nodes{job="baton",instance="ctl1",state="down"}', values: 2x90}
      - {series: 'baton_cluster_nodes{job="baton",instance="ctl1",state="idle"}', values: 8x90}
    alert_rule_test:
      - eval_time: 70m
        alertname: BatonManyNodesUnavailable
        exp_alerts:
          - exp_labels: {job: baton, severity: warning}
            exp_annotations:
              summary: More than a tenth of the nodes take no jobs.
  - interval: 1m
    input_series:
      - {series: 'baton_leader{job="baton",instance="ctl1"}', values: 1x90}
      - {series: 'baton_leader{job="baton",instance="ctl2"}', values: 0x90}
      - {series: 'up{job="baton",instance="ctl1"}', values: 1x90}
      - {series: 'baton_cluster_nodes{job="baton",instance="ctl1",state="down"}', values: 1x90}
      - {series: 'baton_cluster_nodes{job="baton",instance="ctl1",state="idle"}', values: 99x90}
      - {series: 'baton_memory_used_ratio{job="baton",instance="ctl1"}', values: 0.5x90}
      - {series: 'baton_time_ahead_seconds{job="baton",instance="ctl1"}', values: 0x90}
      - {series: 'baton_effects_owed{job="baton",instance="ctl1"}', values: 20x90}
      - {series: 'baton_commands_failed_total{job="baton",instance="ctl1"}', values: 3x90}
      - {series: 'baton_job_submit_lua_failures_total{job="baton",instance="ctl1"}', values: 3x90}
      - {series: 'baton_jobcomp_dropped_total{job="baton",instance="ctl1"}', values: 3x90}
      - {series: 'baton_jobcomp_queue{job="baton",instance="ctl1"}', values: 0x90}
      - {series: 'baton_jobcomp_refused_total{job="baton",instance="ctl1"}', values: 3x90}
      - {series: 'baton_log_flush_seconds{job="baton",instance="ctl1"}', values: 0x90}
      - {series: 'baton_set_aside{job="baton",instance="ctl1"}', values: 0x90}
      - {series: 'baton_slurm_conf_differs{job="baton",instance="ctl1"}', values: 0x90}
      - {series: 'baton_slurmdbd_dropped_total{job="baton",instance="ctl1"}', values: 3x90}
      - {series: 'baton_slurmdbd_queue{job="baton",instance="ctl1"}', values: 0x90}
      - {series: 'baton_slurmdbd_refused_total{job="baton",instance="ctl1"}', values: 3x90}
      - {series: 'baton_snapshot_failures{job="baton",instance="ctl1"}', values: 0x90}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 70m, exp_samples: []}
