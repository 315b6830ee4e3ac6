# Alert rules for Baton. They expect the scrape job `baton` of prometheus.yml.
groups:
  - name: baton
    rules:
      - alert: BatonNoLeader
        expr: max by (job) (baton_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No controller leads. No job can be submitted or started.
      - alert: BatonControllerDown
        expr: up{job="baton"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The controller does not answer.
      - alert: BatonAllControllersDown
        expr: max by (job) (up{job="baton"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No controller answers.
      - alert: BatonSlowDisk
        expr: baton_log_flush_seconds >= 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Writes to the log take a second or more.
      - alert: BatonHeapNearlyFull
        expr: baton_memory_used_ratio >= 0.85
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The heap is nearly full.
      - alert: BatonTimeAhead
        expr: baton_time_ahead_seconds > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The cluster's time is ahead of the clock. Time limits expire late.
      - alert: BatonSnapshotsFail
        expr: baton_snapshot_failures > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Snapshots fail, so the log keeps growing.
      - alert: BatonSlurmConfDiffers
        expr: baton_slurm_conf_differs == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The slurm.conf of this host is not the one in force.
      - alert: BatonRecordSetAside
        expr: max by (job, instance) (baton_set_aside) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A bug made the controller set a record aside. See its log.
      - alert: BatonCommandsFail
        expr: max by (job) (increase(baton_commands_failed_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Commands were refused because of a bug. See the log.
      - alert: BatonNodesDoNotAnswer
        expr: max by (job) (baton_effects_owed) > 200
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Hundreds of messages to nodes are not answered.
      - alert: BatonSlurmdbdQueue
        expr: max by (job) (min_over_time(baton_slurmdbd_queue[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Accounting records wait for slurmdbd.
      - alert: BatonSlurmdbdRecordsLost
        expr: >-
          max by (job) (increase(baton_slurmdbd_dropped_total[15m])
          + increase(baton_slurmdbd_refused_total[15m])) > 0
        labels: {severity: critical}
        annotations:
          summary: Accounting records were dropped or refused.
      - alert: BatonJobCompQueue
        expr: max by (job) (min_over_time(baton_jobcomp_queue[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Job completion records wait for delivery.
      - alert: BatonJobCompRecordsLost
        expr: >-
          max by (job) (increase(baton_jobcomp_dropped_total[15m])
          + increase(baton_jobcomp_refused_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Job completion records were dropped or refused.
      - alert: BatonJobSubmitLuaFails
        expr: increase(baton_job_submit_lua_failures_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: Calls of job_submit.lua fail.
      - alert: BatonManyNodesUnavailable
        expr: >-
          sum by (job) (baton_cluster_nodes{state=~"down|drained|fail|inval"})
          / sum by (job) (baton_cluster_nodes) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: More than a tenth of the nodes take no jobs.
