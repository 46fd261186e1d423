# promtool test rules phantomdb.rules.test.yml
rule_files:
  - phantomdb.rules.yml

tests:
  - interval: 1m
    input_series:
      - series: up{job="phantomdb", instance="db1"}
        values: 1+0x4 0+0x9
    alert_rule_test:
      - {alertname: PhantomDBDown, eval_time: 5m, exp_alerts: []}
      - alertname: PhantomDBDown
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 does not answer
              description: See whether phantomd runs, and what /ready and its log say.

  - interval: 1m
    input_series:
      - series: phantomdb_cluster_has_leader{job="phantomdb", instance="db1"}
        values: 1 0 1 1 0+0x9
    alert_rule_test:
      - {alertname: PhantomDBNoLeader, eval_time: 1m, exp_alerts: []}
      - alertname: PhantomDBNoLeader
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 knows of no leader
              description: Writes fail until most nodes reach each other. See phantom.cluster.

  - interval: 1m
    input_series:
      - series: phantomdb_cluster_leader{job="phantomdb", instance="db1"}
        values: 1+0x10
      - series: phantomdb_cluster_leader{job="phantomdb", instance="db2"}
        values: 0+0x10
      - series: phantomdb_cluster_unmet_goals{job="phantomdb", instance="db1"}
        values: 0+0x4 1+0x5
      - series: phantomdb_cluster_unmet_goals{job="phantomdb", instance="db2"}
        values: 1+0x10
    alert_rule_test:
      - {alertname: PhantomDBGoalNotMet, eval_time: 6m, exp_alerts: []}
      - alertname: PhantomDBGoalNotMet
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 leads a cluster that does not meet its goals
              description: phantom.goals shows why, and what to do.

  - interval: 1m
    input_series:
      - series: phantomdb_cluster_leader{job="phantomdb", instance="db1"}
        values: 1+0x20
      - series: phantomdb_cluster_reachable{job="phantomdb", instance="db1", node="2"}
        values: 1+0x4 0+0x4 1+0x10
      - series: phantomdb_cluster_lag_entries{job="phantomdb", instance="db1", node="2"}
        values: 9000+0x9 20000+0x10
    alert_rule_test:
      - {alertname: PhantomDBNodeBehind, eval_time: 4m, exp_alerts: []}
      - alertname: PhantomDBNodeBehind
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1, node: 2}
            exp_annotations:
              summary: db1 is the leader, and node 2 is unreachable or far behind
              description: Start that node, or look at its disk and network.
      - alertname: PhantomDBNodeBehind
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1, node: 2}
            exp_annotations:
              summary: db1 is the leader, and node 2 is unreachable or far behind
              description: Start that node, or look at its disk and network.

  - interval: 1m
    input_series:
      - series: phantomdb_writes_refused{job="phantomdb", instance="db1"}
        values: 0+0x4 1+0x4
    alert_rule_test:
      - {alertname: PhantomDBWritesRefused, eval_time: 4m, exp_alerts: []}
      - alertname: PhantomDBWritesRefused
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 refuses writes
              description: Free disk space. Writes then resume automatically.

  - interval: 1m
    input_series:
      - series: phantomdb_damage_findings{job="phantomdb", instance="db1"}
        values: 0 0 2 2
    alert_rule_test:
      - {alertname: PhantomDBDataDamaged, eval_time: 1m, exp_alerts: []}
      - alertname: PhantomDBDataDamaged
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 has found damage in its data
              description: Repair what phantomdb_check() lists, and check the disk.

  - interval: 1m
    input_series:
      - series: phantomdb_background_failures{job="phantomdb", instance="db1", task="checkpoint"}
        values: 0+0x4 1+30x4
    alert_rule_test:
      - {alertname: PhantomDBBackgroundTaskFails, eval_time: 5m, exp_alerts: []}
      - alertname: PhantomDBBackgroundTaskFails
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, job: phantomdb, instance: db1, task: checkpoint}
            exp_annotations:
              summary: db1 fails at its checkpoint
              description: The log has the cause, as "background task failed".

  - interval: 1m
    input_series:
      - series: phantomdb_disk_free_bytes{job="phantomdb", instance="db1"}
        values: 360000-1000x180
    alert_rule_test:
      - {alertname: PhantomDBDiskFillsUp, eval_time: 100m, exp_alerts: []}
      - alertname: PhantomDBDiskFillsUp
        eval_time: 140m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 will have a full disk within 4 hours
              description: Free disk space, or find what is growing.

  - interval: 1m
    input_series:
      - series: phantomdb_sessions{job="phantomdb", instance="db1", wait="client"}
        values: 70+0x9
      - series: phantomdb_sessions{job="phantomdb", instance="db1", wait="none"}
        values: 10+0x4 11+0x4
      - series: pg_settings_max_connections{job="phantomdb", instance="db1"}
        values: 100+0x9
    alert_rule_test:
      - {alertname: PhantomDBManyConnections, eval_time: 4m, exp_alerts: []}
      - alertname: PhantomDBManyConnections
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 has over 80 % of its connections taken
              description: Look for a leak in pg_stat_activity, shrink the pools, or raise max_connections.

  - interval: 1m
    input_series:
      - series: phantomdb_lock_wait_seconds{job="phantomdb", instance="db1"}
        values: 0 29 89
    alert_rule_test:
      - {alertname: PhantomDBLongLockWait, eval_time: 1m, exp_alerts: []}
      - alertname: PhantomDBLongLockWait
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 has a session that has waited over 30 seconds for a lock
              description: phantom.blocking shows the blocking session.

  - interval: 1m
    input_series:
      - series: phantomdb_idle_transaction_seconds{job="phantomdb", instance="db1"}
        values: 0+60x12
    alert_rule_test:
      - {alertname: PhantomDBIdleTransaction, eval_time: 9m, exp_alerts: []}
      - alertname: PhantomDBIdleTransaction
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 has a transaction that has been idle for 10 minutes
              description: End its session, and set idle_in_transaction_session_timeout.

  - interval: 1m
    input_series:
      - series: phantomdb_deadlocks_total{job="phantomdb", instance="db1"}
        values: 3+0x4 4+0x12
    alert_rule_test:
      - {alertname: PhantomDBDeadlocks, eval_time: 4m, exp_alerts: []}
      - {alertname: PhantomDBDeadlocks, eval_time: 12m, exp_alerts: []}
      - alertname: PhantomDBDeadlocks
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 had a deadlock
              description: Have transactions take their locks in the same order.

  - interval: 5m
    input_series:
      - series: phantomdb_statement_duration_seconds_bucket{job="phantomdb", instance="db1", le="0.05"}
        values: 0+100x294 29400+0x12
      - series: phantomdb_statement_duration_seconds_bucket{job="phantomdb", instance="db1", le="1"}
        values: 0+100x307
      - series: phantomdb_statement_duration_seconds_bucket{job="phantomdb", instance="db1", le="+Inf"}
        values: 0+100x307
    alert_rule_test:
      - {alertname: PhantomDBSlowerThanYesterday, eval_time: 24h25m, exp_alerts: []}
      - alertname: PhantomDBSlowerThanYesterday
        eval_time: 25h
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 is three times slower than yesterday at p99
              description: See phantom.statements and phantom.index_advice.

  - interval: 5m
    input_series:
      - series: phantomdb_last_backup_timestamp_seconds{job="phantomdb", instance="db1"}
        values: 0+0x315 94700+0x5
      - series: pg_postmaster_start_time_seconds{job="phantomdb", instance="db1"}
        values: 1+0x321
    alert_rule_test:
      - {alertname: PhantomDBNoRecentBackup, eval_time: 25h, exp_alerts: []}
      - {alertname: PhantomDBNoRecentBackup, eval_time: 26h30m, exp_alerts: []}
      - alertname: PhantomDBNoRecentBackup
        eval_time: 26h10m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb}
            exp_annotations:
              summary: phantomdb has had no backup on any node for 26 hours
              description: Take one with phantomdb_backup(). With the Helm chart, see the jobs of its backup CronJob.

  # Releases of the Helm chart.
  - interval: 5m
    input_series:
      # The dumps succeed after 1 and 2 hours, and then stop. kube-state-metrics is down from hour 26 to hour 28.
      - series: phantomdb_last_backup_timestamp_seconds{job="phantomdb-shop", namespace="shop", pod="phantomdb-0"}
        values: 0+0x345
      - series: pg_postmaster_start_time_seconds{job="phantomdb-shop", namespace="shop", pod="phantomdb-0"}
        values: 1+0x345
      - series: phantomdb_last_backup_timestamp_seconds{job="phantomdb-shop", namespace="shop", pod="phantomdb-1"}
        values: 0+0x345
      - series: pg_postmaster_start_time_seconds{job="phantomdb-shop", namespace="shop", pod="phantomdb-1"}
        values: 1+0x345
      - series: kube_cronjob_status_last_successful_time{job="kube-state-metrics", namespace="shop", cronjob="phantomdb-backup"}
        values: _x12 3600+0x11 7200+0x287 stale _x23 7200+0x9
      # Those dumps count neither for another release in the namespace, nor for one with the same name elsewhere.
      - series: phantomdb_last_backup_timestamp_seconds{job="phantomdb-again", namespace="shop", pod="again-phantomdb-0"}
        values: 0+0x345
      - series: pg_postmaster_start_time_seconds{job="phantomdb-again", namespace="shop", pod="again-phantomdb-0"}
        values: 1+0x345
      - series: phantomdb_last_backup_timestamp_seconds{job="phantomdb-staging", namespace="staging", pod="phantomdb-0"}
        values: 0+0x345
      - series: pg_postmaster_start_time_seconds{job="phantomdb-staging", namespace="staging", pod="phantomdb-0"}
        values: 1+0x345
      # The dumps stop after 1 hour, but phantomdb_backup() runs after 3 hours.
      - series: phantomdb_last_backup_timestamp_seconds{job="phantomdb-both", namespace="both", pod="phantomdb-0"}
        values: 0+0x35 10800+0x309
      - series: pg_postmaster_start_time_seconds{job="phantomdb-both", namespace="both", pod="phantomdb-0"}
        values: 1+0x345
      - series: kube_cronjob_status_last_successful_time{job="kube-state-metrics", namespace="both", cronjob="phantomdb-backup"}
        values: _x12 3600+0x333
    alert_rule_test:
      - {alertname: PhantomDBNoRecentBackup, eval_time: 25h, exp_alerts: []}
      - alertname: PhantomDBNoRecentBackup
        eval_time: 27h50m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb-again}
            exp_annotations:
              summary: phantomdb-again has had no backup on any node for 26 hours
              description: Take one with phantomdb_backup(). With the Helm chart, see the jobs of its backup CronJob.
          - exp_labels: {severity: warning, job: phantomdb-staging}
            exp_annotations:
              summary: phantomdb-staging has had no backup on any node for 26 hours
              description: Take one with phantomdb_backup(). With the Helm chart, see the jobs of its backup CronJob.
      - alertname: PhantomDBNoRecentBackup
        eval_time: 28h10m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb-again}
            exp_annotations:
              summary: phantomdb-again has had no backup on any node for 26 hours
              description: Take one with phantomdb_backup(). With the Helm chart, see the jobs of its backup CronJob.
          - exp_labels: {severity: warning, job: phantomdb-shop}
            exp_annotations:
              summary: phantomdb-shop has had no backup on any node for 26 hours
              description: Take one with phantomdb_backup(). With the Helm chart, see the jobs of its backup CronJob.
          - exp_labels: {severity: warning, job: phantomdb-staging}
            exp_annotations:
              summary: phantomdb-staging has had no backup on any node for 26 hours
              description: Take one with phantomdb_backup(). With the Helm chart, see the jobs of its backup CronJob.

  - interval: 1m
    input_series:
      - series: phantomdb_certificate_expiry_timestamp_seconds{job="phantomdb", instance="db1"}
        values: 1209900+0x9
    alert_rule_test:
      - {alertname: PhantomDBCertificateExpires, eval_time: 4m, exp_alerts: []}
      - alertname: PhantomDBCertificateExpires
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 has a TLS certificate that expires within 14 days
              description: Renew it and start the server again.

  - interval: 1m
    input_series:
      - series: phantomdb_audit_log_failing{job="phantomdb", instance="db1"}
        values: 0+0x4 1+0x4
    alert_rule_test:
      - {alertname: PhantomDBAuditLogFails, eval_time: 4m, exp_alerts: []}
      - alertname: PhantomDBAuditLogFails
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 cannot write its audit log
              description: Check the free disk space and the permissions of the data directory.

  - interval: 1m
    input_series:
      - series: phantomdb_saga_stall_seconds{job="phantomdb", instance="db1"}
        values: 0+60x9
      - series: phantomdb_saga_stall_seconds{job="phantomdb", instance="db2"}
        values: 0+60x9
      - series: phantomdb_saga_failures{job="phantomdb", instance="db1", status="running"}
        values: 9+0x9
      - series: phantomdb_saga_failures{job="phantomdb", instance="db1", status="undoing"}
        values: 0+1x9
      - series: phantomdb_saga_failures{job="phantomdb", instance="db2", status="undoing"}
        values: 0+1x9
      - series: pg_replication_is_replica{job="phantomdb", instance="db1"}
        values: 0+0x9
      - series: pg_replication_is_replica{job="phantomdb", instance="db2"}
        values: 1+0x9
    alert_rule_test:
      - {alertname: PhantomDBSagaHangs, eval_time: 5m, exp_alerts: []}
      - alertname: PhantomDBSagaHangs
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 has a saga that is due and has not moved for 5 minutes
              description: phantom.sagas shows what it is waiting for.
      - {alertname: PhantomDBSagaUndoFails, eval_time: 4m, exp_alerts: []}
      - alertname: PhantomDBSagaUndoFails
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1, status: undoing}
            exp_annotations:
              summary: db1 has a saga whose compensation keeps failing
              description: phantom.sagas shows the error. Fix its cause, or call phantom.skip_undo.

  - interval: 1m
    input_series:
      - series: phantomdb_index_backlog_entries{job="phantomdb", instance="db1"}
        values: 0+200000x9
      - series: phantomdb_indexes_needing_reindex{job="phantomdb", instance="db1"}
        values: 1+0x4 0+0x4
    alert_rule_test:
      - {alertname: PhantomDBIndexBacklog, eval_time: 4m, exp_alerts: []}
      - alertname: PhantomDBIndexBacklog
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 has a search index whose backlog slows its writers
              description: phantom.search_indexes names it. Check phantomdb.index_packing, or VACUUM its table.
      - alertname: PhantomDBIndexNeedsReindex
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 has indexes that queries cannot use
              description: Run REINDEX on the indexes that phantom.search_indexes marks in each database.
      - {alertname: PhantomDBIndexNeedsReindex, eval_time: 5m, exp_alerts: []}

  - interval: 1m
    input_series:
      - series: phantomdb_slots_at_risk{job="phantomdb", instance="db1"}
        values: 0 1
    alert_rule_test:
      - {alertname: PhantomDBSlotFallsBehind, eval_time: 0m, exp_alerts: []}
      - alertname: PhantomDBSlotFallsBehind
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 has a replication slot that is far behind or lost
              description: pg_replication_slots names it. Start its consumer, or drop it with pg_drop_replication_slot.

  - interval: 1m
    input_series:
      - series: phantomdb_subscription_failing{job="phantomdb", instance="db1", datname="shop", subname="from_eu"}
        values: 0 1 1 0
      - series: phantomdb_subscription_failing{job="phantomdb", instance="db2", datname="shop", subname="from_eu"}
        values: 0 1 1 0
      - series: pg_replication_is_replica{job="phantomdb", instance="db1"}
        values: 0+0x3
      - series: pg_replication_is_replica{job="phantomdb", instance="db2"}
        values: 1+0x3
    alert_rule_test:
      - {alertname: PhantomDBSubscriptionFails, eval_time: 1m, exp_alerts: []}
      - alertname: PhantomDBSubscriptionFails
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1, datname: shop, subname: from_eu}
            exp_annotations:
              summary: The subscription from_eu of shop is failing on db1
              description: phantom.subscriptions shows the problem. The subscription resumes once its cause is fixed.
      - {alertname: PhantomDBSubscriptionFails, eval_time: 3m, exp_alerts: []}

  - interval: 1m
    input_series:
      - series: phantomdb_cluster_groups_without_leader{job="phantomdb", instance="db1"}
        values: 0 1 0 0 2+0x9
    alert_rule_test:
      - {alertname: PhantomDBGroupWithoutLeader, eval_time: 1m, exp_alerts: []}
      - alertname: PhantomDBGroupWithoutLeader
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 cannot reach the leader of a Raft group
              description: Statements that need its rows fail until most of its nodes reach each other. See phantom.groups.

  - interval: 1m
    input_series:
      - series: phantomdb_cluster_groups_lacking_replicas{job="phantomdb", instance="db1"}
        values: 0 1 1 0 1+0x9
    alert_rule_test:
      - {alertname: PhantomDBGroupLacksReplicas, eval_time: 2m, exp_alerts: []}
      - alertname: PhantomDBGroupLacksReplicas
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 sees a Raft group that lacks replicas
              description: Start the missing nodes, or remove them so that their replicas are replaced. See phantom.groups.

  - interval: 1m
    input_series:
      - series: phantomdb_cluster_undecided_commit_seconds{job="phantomdb", instance="db1"}
        values: 0 9 0 0 30+60x9
    alert_rule_test:
      - {alertname: PhantomDBCommitUndecided, eval_time: 1m, exp_alerts: []}
      - alertname: PhantomDBCommitUndecided
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 awaits the outcome of a two-phase commit
              description: Its rows stay locked until all of its Raft groups have leaders. See phantom.groups.

  - interval: 1m
    input_series:
      - series: phantomdb_cluster_relayed_link{job="phantomdb", instance="db2", from="2", to="3"}
        values: _ 1 1 1 stale
    alert_rule_test:
      - {alertname: PhantomDBLinkDown, eval_time: 1m, exp_alerts: []}
      - alertname: PhantomDBLinkDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db2, from: "2", to: "3"}
            exp_annotations:
              summary: db2 reports that the link from node 2 to node 3 is down
              description: Repair the network between these nodes. Another node relays their traffic meanwhile.
      - {alertname: PhantomDBLinkDown, eval_time: 4m, exp_alerts: []}

  - interval: 1m
    input_series:
      - series: phantomdb_cluster_clock_offset_seconds{job="phantomdb", instance="db1"}
        values: 1 1 1.5 1.5
      - series: phantomdb_cluster_clock_offset_seconds{job="phantomdb", instance="db2"}
        values: -1 -1 -1.5 -1.5
    alert_rule_test:
      - {alertname: PhantomDBClockSkew, eval_time: 2m, exp_alerts: []}
      - alertname: PhantomDBClockSkew
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, job: phantomdb, instance: db1}
            exp_annotations:
              summary: db1 has a clock that is over a second off the cluster's median
              description: Synchronize that node's clock. It uses the other nodes' time meanwhile.
          - exp_labels: {severity: warning, job: phantomdb, instance: db2}
            exp_annotations:
              summary: db2 has a clock that is over a second off the cluster's median
              description: Synchronize that node's clock. It uses the other nodes' time meanwhile.
