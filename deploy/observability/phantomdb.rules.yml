# The alerts of phantom.alerts for Prometheus, and one for a server that does not answer.
groups:
  - name: phantomdb
    rules:
      - record: instance:phantomdb_statement_duration_seconds:p99_15m
        expr: histogram_quantile(0.99, sum without (kind) (rate(phantomdb_statement_duration_seconds_bucket[15m])))

      # The time of a cluster's last backup, or 0. The nodes do not record the dumps of the Helm chart, so the second half takes
      # their time from kube-state-metrics: the pods NAME-0, NAME-1, ... are dumped by the CronJob NAME-backup of their namespace.
      # The range bridges restarts of kube-state-metrics.
      - record: job:phantomdb_last_backup_timestamp_seconds:max
        expr: |
          max by (job) (
            phantomdb_last_backup_timestamp_seconds
            or
            0 * label_replace(phantomdb_last_backup_timestamp_seconds, "cronjob", "$1-backup", "pod", "(.+)-[0-9]+")
            + on (namespace, cronjob) group_left ()
            max by (namespace, cronjob) (max_over_time(kube_cronjob_status_last_successful_time{cronjob=~".+-backup"}[26h]))
          )

      - alert: PhantomDBDown
        expr: up{job=~"phantomdb.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: See whether phantomd runs, and what /ready and its log say.

      - alert: PhantomDBNoLeader
        expr: phantomdb_cluster_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows of no leader"
          description: Writes fail until most nodes reach each other. See phantom.cluster.

      - alert: PhantomDBNodeBehind
        expr: |
          (phantomdb_cluster_reachable == 0 or phantomdb_cluster_lag_entries > 10000)
          and on (job, instance) phantomdb_cluster_leader == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is the leader, and node {{ $labels.node }} is unreachable or far behind"
          description: Start that node, or look at its disk and network.

      - alert: PhantomDBGoalNotMet
        expr: phantomdb_cluster_unmet_goals > 0 and phantomdb_cluster_leader == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} leads a cluster that does not meet its goals"
          description: phantom.goals shows why, and what to do.

      - alert: PhantomDBGroupWithoutLeader
        expr: phantomdb_cluster_groups_without_leader > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the leader of a Raft group"
          description: Statements that need its rows fail until most of its nodes reach each other. See phantom.groups.

      - alert: PhantomDBGroupLacksReplicas
        expr: phantomdb_cluster_groups_lacking_replicas > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} sees a Raft group that lacks replicas"
          description: Start the missing nodes, or remove them so that their replicas are replaced. See phantom.groups.

      - alert: PhantomDBCommitUndecided
        expr: phantomdb_cluster_undecided_commit_seconds >= 10
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} awaits the outcome of a two-phase commit"
          description: Its rows stay locked until all of its Raft groups have leaders. See phantom.groups.

      - alert: PhantomDBLinkDown
        expr: phantomdb_cluster_relayed_link == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports that the link from node {{ $labels.from }} to node {{ $labels.to }} is down"
          description: Repair the network between these nodes. Another node relays their traffic meanwhile.

      - alert: PhantomDBClockSkew
        expr: abs(phantomdb_cluster_clock_offset_seconds) > 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a clock that is over a second off the cluster's median"
          description: Synchronize that node's clock. It uses the other nodes' time meanwhile.

      - alert: PhantomDBDataDamaged
        expr: phantomdb_damage_findings > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has found damage in its data"
          description: Repair what phantomdb_check() lists, and check the disk.

      - alert: PhantomDBWritesRefused
        expr: phantomdb_writes_refused == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses writes"
          description: Free disk space. Writes then resume automatically.

      - alert: PhantomDBBackgroundTaskFails
        expr: phantomdb_background_failures > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} fails at its {{ $labels.task }}"
          description: The log has the cause, as "background task failed".

      - alert: PhantomDBDiskFillsUp
        expr: predict_linear(phantomdb_disk_free_bytes[1h], 4 * 3600) < 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} will have a full disk within 4 hours"
          description: Free disk space, or find what is growing.

      - alert: PhantomDBManyConnections
        expr: sum without (wait) (phantomdb_sessions) > 0.8 * pg_settings_max_connections
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has over 80 % of its connections taken"
          description: Look for a leak in pg_stat_activity, shrink the pools, or raise max_connections.

      - alert: PhantomDBLongLockWait
        expr: phantomdb_lock_wait_seconds > 30
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a session that has waited over 30 seconds for a lock"
          description: phantom.blocking shows the blocking session.

      - alert: PhantomDBIdleTransaction
        expr: phantomdb_idle_transaction_seconds > 600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a transaction that has been idle for 10 minutes"
          description: End its session, and set idle_in_transaction_session_timeout.

      - alert: PhantomDBDeadlocks
        expr: increase(phantomdb_deadlocks_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} had a deadlock"
          description: Have transactions take their locks in the same order.

      - alert: PhantomDBSlowerThanYesterday
        expr: |
          instance:phantomdb_statement_duration_seconds:p99_15m > 0.01
          and instance:phantomdb_statement_duration_seconds:p99_15m
            > 3 * instance:phantomdb_statement_duration_seconds:p99_15m offset 1d
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is three times slower than yesterday at p99"
          description: See phantom.statements and phantom.index_advice.

      - alert: PhantomDBNoRecentBackup
        expr: |
          time() - (
            job:phantomdb_last_backup_timestamp_seconds:max > 0
            or min by (job) (pg_postmaster_start_time_seconds and phantomdb_last_backup_timestamp_seconds)
          ) > 26 * 3600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has had no backup on any node for 26 hours"
          description: Take one with phantomdb_backup(). With the Helm chart, see the jobs of its backup CronJob.

      - alert: PhantomDBCertificateExpires
        expr: phantomdb_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a TLS certificate that expires within 14 days"
          description: Renew it and start the server again.

      - alert: PhantomDBAuditLogFails
        expr: phantomdb_audit_log_failing == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write its audit log"
          description: Check the free disk space and the permissions of the data directory.

      - alert: PhantomDBSagaHangs
        expr: phantomdb_saga_stall_seconds > 300 and pg_replication_is_replica == 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a saga that is due and has not moved for 5 minutes"
          description: phantom.sagas shows what it is waiting for.

      - alert: PhantomDBSagaUndoFails
        expr: phantomdb_saga_failures{status="undoing"} >= 5 and on (job, instance) pg_replication_is_replica == 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a saga whose compensation keeps failing"
          description: phantom.sagas shows the error. Fix its cause, or call phantom.skip_undo.

      - alert: PhantomDBIndexBacklog
        expr: phantomdb_index_backlog_entries >= 1000000
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a search index whose backlog slows its writers"
          description: phantom.search_indexes names it. Check phantomdb.index_packing, or VACUUM its table.

      - alert: PhantomDBIndexNeedsReindex
        expr: phantomdb_indexes_needing_reindex > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has indexes that queries cannot use"
          description: Run REINDEX on the indexes that phantom.search_indexes marks in each database.

      - alert: PhantomDBSlotFallsBehind
        expr: phantomdb_slots_at_risk > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a replication slot that is far behind or lost"
          description: pg_replication_slots names it. Start its consumer, or drop it with pg_drop_replication_slot.

      - alert: PhantomDBSubscriptionFails
        expr: phantomdb_subscription_failing == 1 and on (job, instance) pg_replication_is_replica == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The subscription {{ $labels.subname }} of {{ $labels.datname }} is failing on {{ $labels.instance }}"
          description: phantom.subscriptions shows the problem. The subscription resumes once its cause is fixed.
