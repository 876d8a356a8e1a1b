# Checks that each alert fires for its fault, neither early nor without the fault: `promtool test rules alerts.test.yml`.
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: a cluster that is well
    interval: 15s
    input_series:
      - { series: 'up{job="q", instance="n1"}', values: 1x80 }
      - { series: 'quorate_has_leader{job="q", instance="n1"}', values: 1x80 }
      - { series: 'quorate_members{job="q", instance="n1"}', values: 1x80 }
      - { series: 'quorate_leader_changes_total{job="q", instance="n1"}', values: 1x80 }
      - { series: 'quorate_follower_lag_entries{job="q", instance="n1", member="n2"}', values: 10000x80 }
      - {
          series: 'quorate_log_write_duration_seconds_bucket{job="q", instance="n1", le="0.25"}',
          values: 0+100x80,
        }
      - {
          series: 'quorate_log_write_duration_seconds_bucket{job="q", instance="n1", le="+Inf"}',
          values: 0+100x80,
        }
      - { series: 'quorate_space_bytes{job="q", instance="n1"}', values: 90x80 }
      - { series: 'quorate_space_max_bytes{job="q", instance="n1"}', values: 100x80 }
      - { series: 'quorate_disk_low{job="q", instance="n1"}', values: 0x80 }
      - { series: 'quorate_replication_stalled{job="q", instance="n1"}', values: 0x80 }
      - { series: 'quorate_backup_failures_total{job="q", instance="n1"}', values: 0 1 1x78 }
      - { series: 'quorate_backup_age_seconds{job="q", instance="n1"}', values: 7200x80 }
      - { series: 'quorate_backup_interval_seconds{job="q", instance="n1"}', values: 3600x80 }
      - {
          series: 'quorate_certificate_expiry_seconds{job="q", instance="n1", port="peer"}',
          values: 1209600x80,
        }
    promql_expr_test:
      - { expr: count(ALERTS) or vector(0), eval_time: 20m, exp_samples: [{ labels: "{}", value: 0 }] }

  - name: two of three are gone, and the third has no leader
    interval: 15s
    input_series:
      - { series: 'up{job="q", instance="n1"}', values: 1x20 }
      - { series: 'up{job="q", instance="n2"}', values: 1 1 0x20 }
      - { series: 'up{job="q", instance="n3"}', values: 1 1 0x20 }
      - { series: 'quorate_has_leader{job="q", instance="n1"}', values: 1 1 0x20 }
      - { series: 'quorate_has_leader{job="q", instance="n2"}', values: 1 1 stale }
      - { series: 'quorate_has_leader{job="q", instance="n3"}', values: 1 1 stale }
    alert_rule_test:
      - { alertname: QuorateNoLeader, eval_time: 45s }
      - alertname: QuorateNoLeader
        eval_time: 1m
        exp_alerts:
          - exp_labels: { job: q, severity: critical }
            exp_annotations:
              summary: The cluster has no leader and cannot accept writes
              description: "`quorate status` shows which nodes respond. A majority must be running and connected. If it is permanently lost, see `quorate runbook quorum-lost`."
      - { alertname: QuorateNodeWithoutLeader, eval_time: 1m15s }
      - alertname: QuorateNodeWithoutLeader
        eval_time: 1m30s
        exp_alerts:
          - exp_labels: { job: q, instance: n1, severity: warning }
            exp_annotations:
              summary: n1 has no leader
              description: The node is partitioned from the others, or the cluster has no leader.

  - name: a node that is down
    interval: 1m
    input_series:
      - { series: 'quorate_members{job="q", instance="n1"}', values: 3x10 }
      - { series: 'quorate_has_leader{job="q", instance="n1"}', values: 1x10 }
      - { series: 'quorate_has_leader{job="q", instance="n2"}', values: 1x10 }
      - { series: 'quorate_has_leader{job="q", instance="n3"}', values: 1 stale }
    alert_rule_test:
      - { alertname: QuorateNodeDown, eval_time: 2m15s }
      - alertname: QuorateNodeDown
        eval_time: 3m
        exp_alerts: &oneNodeDown
          - exp_labels: { job: q, severity: warning }
            exp_annotations:
              summary: No metrics from 1 of the members
              description: "`quorate status` shows which node is down, and the end of its log why. If all respond, Prometheus does not scrape them all. With three nodes, the cluster stops if another one fails."

  - name: five nodes restart without a pause, each for half a minute
    interval: 15s
    input_series:
      - { series: 'quorate_members{job="q", instance="n1"}', values: 5 stale _ 5x17 }
      - { series: 'quorate_members{job="q", instance="n2"}', values: 5x2 stale _ 5x15 }
      - { series: 'quorate_has_leader{job="q", instance="n1"}', values: 1 stale _ 1x17 }
      - { series: 'quorate_has_leader{job="q", instance="n2"}', values: 1x2 stale _ 1x15 }
      - { series: 'quorate_has_leader{job="q", instance="n3"}', values: 1x4 stale _ 1x13 }
      - { series: 'quorate_has_leader{job="q", instance="n4"}', values: 1x6 stale _ 1x11 }
      - { series: 'quorate_has_leader{job="q", instance="n5"}', values: 1x8 stale _ 1x9 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[5m])', eval_time: 5m, exp_samples: [] }

  - name: a node stays down while another pod is replaced
    interval: 15s
    input_series:
      - { series: 'quorate_members{job="q", instance="n1"}', values: 3x40 }
      - { series: 'quorate_has_leader{job="q", instance="n1"}', values: 1x40 }
      - { series: 'quorate_has_leader{job="q", instance="n2"}', values: 1x19 stale }
      - { series: 'quorate_has_leader{job="q", instance="new n2"}', values: _x20 1x20 }
    alert_rule_test:
      - { alertname: QuorateNodeDown, eval_time: 4m, exp_alerts: *oneNodeDown }
      - { alertname: QuorateNodeDown, eval_time: 6m, exp_alerts: *oneNodeDown }

  - name: the replaced pod is marked stale two scrapes late, and then the missing node returns
    interval: 15s
    input_series:
      - { series: 'quorate_members{job="q", instance="n1"}', values: 3x60 }
      - { series: 'quorate_has_leader{job="q", instance="n1"}', values: 1x60 }
      - { series: 'quorate_has_leader{job="q", instance="n2"}', values: 1x19 _ _ stale }
      - { series: 'quorate_has_leader{job="q", instance="new n2"}', values: _x20 1x40 }
      - { series: 'quorate_has_leader{job="q", instance="n3"}', values: _x40 1x20 }
    alert_rule_test:
      - { alertname: QuorateNodeDown, eval_time: 5m15s, exp_alerts: *oneNodeDown }
      - { alertname: QuorateNodeDown, eval_time: 7m, exp_alerts: *oneNodeDown }
      - { alertname: QuorateNodeDown, eval_time: 14m }

  - name: a pod that is replaced by one that crashes
    interval: 1m
    input_series:
      - { series: 'quorate_members{job="q", instance="10.0.0.1"}', values: 3x60 }
      - { series: 'quorate_has_leader{job="q", instance="10.0.0.1"}', values: 1x60 }
      - { series: 'quorate_has_leader{job="q", instance="10.0.0.2"}', values: 1x60 }
      - { series: 'quorate_has_leader{job="q", instance="10.0.0.3"}', values: 1 stale }
      - { series: 'up{job="q", instance="10.0.0.3"}', values: 1 stale }
      - { series: 'up{job="q", instance="10.0.0.4"}', values: _ 0x59 }
    alert_rule_test:
      - { alertname: QuorateNodeDown, eval_time: 1h, exp_alerts: *oneNodeDown }

  - name: a pending pod, which is no target, beside a learner
    interval: 1m
    input_series:
      - { series: 'quorate_members{job="q", instance="10.0.0.1"}', values: 4x60 }
      - { series: 'quorate_has_leader{job="q", instance="10.0.0.1"}', values: 1x60 }
      - { series: 'quorate_has_leader{job="q", instance="10.0.0.2"}', values: 1x60 }
      - { series: 'quorate_has_leader{job="q", instance="10.0.0.4"}', values: 1x60 }
    alert_rule_test:
      - { alertname: QuorateNodeDown, eval_time: 1h, exp_alerts: *oneNodeDown }

  - name: a pod that is replaced within a minute, and a member that is removed but still a target
    interval: 1m
    input_series:
      - { series: 'quorate_members{job="quorate", instance="10.0.0.1"}', values: 3x4 2x5 }
      - { series: 'quorate_has_leader{job="quorate", instance="10.0.0.1"}', values: 1x4 1x5 }
      - { series: 'quorate_has_leader{job="quorate", instance="10.0.0.2"}', values: 1x4 stale }
      - { series: 'up{job="quorate", instance="10.0.0.2"}', values: 1x4 0x5 }
      - { series: 'quorate_has_leader{job="quorate", instance="10.0.0.3"}', values: 1 stale }
      - { series: 'quorate_has_leader{job="quorate", instance="10.0.0.4"}', values: _ _ 1x2 1x5 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[10m])', eval_time: 10m, exp_samples: [] }

  - name: all pods of one cluster are pending, beside another cluster and another job that is down
    interval: 1m
    input_series:
      - { series: 'quorate_has_leader{job="q", namespace="shop", instance="n1"}', values: 1 stale }
      - { series: 'quorate_has_leader{job="q", namespace="staging", instance="n1"}', values: 1x10 }
      - { series: 'up{job="other", instance="o1"}', values: 0x10 }
    alert_rule_test:
      - { alertname: QuorateUnreachable, eval_time: 1m45s }
      - alertname: QuorateUnreachable
        eval_time: 2m
        exp_alerts:
          - exp_labels: { job: q, namespace: shop, severity: critical }
            exp_annotations: &unreachable
              summary: No metrics from any node
              description: "Start the nodes. If `quorate status` reaches them, Prometheus's page of targets shows why it does not."

  - name: scrapes that never worked, beside a cluster that is well
    interval: 1m
    input_series:
      - { series: 'up{job="quorate", instance="n1"}', values: 0x60 }
      - { series: 'up{job="quorate", instance="n2"}', values: 0x60 }
      - { series: 'up{job="shop/locks", namespace="shop", container="quorate", instance="n1"}', values: 0x60 }
      - { series: 'quorate_has_leader{job="q", instance="n1"}', values: 1x60 }
    alert_rule_test:
      - alertname: QuorateUnreachable
        eval_time: 1h
        exp_alerts:
          - { exp_labels: { job: quorate, severity: critical }, exp_annotations: *unreachable }
          - {
              exp_labels: { job: shop/locks, namespace: shop, severity: critical },
              exp_annotations: *unreachable,
            }

  - name: one target of another job with a similar name is down
    interval: 1m
    input_series:
      - { series: 'quorate_has_leader{job="quorate", instance="n1"}', values: 1x10 }
      - { series: 'up{job="quorate-hosts", instance="h1"}', values: 1x10 }
      - { series: 'up{job="quorate-hosts", instance="h2"}', values: 0x10 }
    alert_rule_test:
      - { alertname: QuorateUnreachable, eval_time: 10m }

  - name: a scrape that never found a target
    alert_rule_test:
      - alertname: QuorateUnreachable
        eval_time: 1h
        exp_alerts: [{ exp_labels: { severity: critical }, exp_annotations: *unreachable }]

  - name: one of two clusters has no leader
    interval: 15s
    input_series:
      - { series: 'quorate_has_leader{job="a", instance="n1"}', values: 1x20 }
      - { series: 'quorate_has_leader{job="b", instance="n1"}', values: 0x20 }
    promql_expr_test:
      - expr: ALERTS{alertname="QuorateNoLeader"}
        eval_time: 1m
        exp_samples:
          - labels: ALERTS{alertname="QuorateNoLeader", alertstate="firing", job="b", severity="critical"}
            value: 1

  - name: leaders that change every three minutes
    interval: 15s
    input_series:
      - {
          series: 'quorate_leader_changes_total{job="q", instance="n1"}',
          values: 1x11 2x11 3x11 4x11 5x11 6x11 7x11,
        }
      - {
          series: 'quorate_leader_changes_total{job="q", instance="n2"}',
          values: 1x11 2x11 3x11 4x11 5x11 6x11 7x11,
        }
    alert_rule_test:
      - { alertname: QuorateLeaderChanges, eval_time: 6m }
      - alertname: QuorateLeaderChanges
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: q, severity: warning }
            exp_annotations:
              summary: The leader has changed 5 times in 15 minutes
              description: "A disk, the network or a CPU is too slow for the election timeout: `quorate runbook slow-disk`"

  - name: a member that is left behind
    interval: 15s
    input_series:
      - { series: 'quorate_follower_lag_entries{job="q", instance="n1", member="n3"}', values: 20000x40 }
    alert_rule_test:
      - { alertname: QuorateMemberLags, eval_time: 4m45s }
      - alertname: QuorateMemberLags
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: q, instance: n1, member: n3, severity: warning }
            exp_annotations:
              summary: n3 is 20k log entries behind
              description: The member is down, partitioned, or slower than the others.

  - name: a follower that receives no log entries
    interval: 15s
    input_series:
      - { series: 'quorate_replication_stalled{job="q", instance="n3"}', values: 1x10 }
    alert_rule_test:
      - { alertname: QuorateReplicationStalled, eval_time: 45s }
      - alertname: QuorateReplicationStalled
        eval_time: 1m
        exp_alerts:
          - exp_labels: { job: q, instance: n3, severity: warning }
            exp_annotations:
              summary: n3 receives heartbeats but no log entries
              description: Check that large packets get from the leader to this node (MTU, proxies). The leader's log names any other cause.

  - name: a sync that does not finish
    interval: 15s
    input_series:
      - { series: 'quorate_log_pending_seconds{job="q", instance="n2"}', values: 0.05x10 }
      - { series: 'quorate_log_pending_seconds{job="q", instance="n3"}', values: 0+15x10 }
    alert_rule_test:
      - { alertname: QuorateDiskStalled, eval_time: 1m }
      - alertname: QuorateDiskStalled
        eval_time: 2m
        exp_alerts:
          - exp_labels: { job: q, instance: n3, severity: warning }
            exp_annotations:
              summary: The log of n3 has waited 2m 0s for its disk
              description: "The node is running, but acknowledges no writes: `quorate runbook slow-disk`"

  - name: a node that has lost files of its data directory
    interval: 1m
    input_series:
      - { series: 'quorate_data_files_lost{job="q", instance="n3"}', values: 0 0 1 1 }
    alert_rule_test:
      - { alertname: QuorateDataFilesLost, eval_time: 1m }
      - alertname: QuorateDataFilesLost
        eval_time: 3m
        exp_alerts:
          - exp_labels: { job: q, instance: n3, severity: critical }
            exp_annotations:
              summary: n3 has lost files of its data directory
              description: "It acknowledges no writes. Take a backup before you stop it: `quorate runbook damaged-data-directory`"

  - name: a node that delays large reads
    interval: 1m
    input_series:
      - { series: 'quorate_response_memory_stalls_total{job="q", instance="n3"}', values: 0 0 1 1 }
    alert_rule_test:
      - { alertname: QuorateUnreadResponses, eval_time: 1m }
      - alertname: QuorateUnreadResponses
        eval_time: 3m
        exp_alerts:
          - exp_labels: { job: q, instance: n3, severity: warning }
            exp_annotations:
              summary: n3 delays large reads
              description: "Unread responses fill its memory for them. Look for hung or very slow clients that read large values."

  - name: a node that drops log lines
    interval: 1m
    input_series:
      - { series: 'quorate_log_lines_dropped_total{job="q", instance="n3"}', values: 0 0 1 1 }
    alert_rule_test:
      - { alertname: QuorateLogLinesDropped, eval_time: 1m }
      - alertname: QuorateLogLinesDropped
        eval_time: 3m
        exp_alerts:
          - exp_labels: { job: q, instance: n3, severity: warning }
            exp_annotations:
              summary: n3 drops log lines
              description: "Check the container runtime, journal or disk that receives its stderr."

  - name: a state that is not written
    interval: 1m
    input_series:
      - { series: 'quorate_apply_pending_seconds{job="q", instance="n3"}', values: 0+60x10 }
      - { series: 'quorate_checkpoint_pending_seconds{job="q", instance="n3"}', values: 0+60x10 }
    alert_rule_test:
      - { alertname: QuorateCheckpointStalled, eval_time: 3m }
      - alertname: QuorateApplyStalled
        eval_time: 3m
        exp_alerts:
          - exp_labels: { job: q, instance: n3, severity: warning }
            exp_annotations:
              summary: n3 does not apply committed entries
              description: "The node serves no writes or linearizable reads: `quorate runbook slow-disk`"
      - alertname: QuorateCheckpointStalled
        eval_time: 8m
        exp_alerts:
          - exp_labels: { job: q, instance: n3, severity: warning }
            exp_annotations:
              summary: n3 completes no checkpoint of its state
              description: "Its logs grow until one completes: `quorate runbook slow-disk`"

  - name: a disk on which a tenth of the writes takes up to half a second
    interval: 15s
    input_series:
      - {
          series: 'quorate_log_write_duration_seconds_bucket{job="q", instance="n1", le="0.25"}',
          values: 0+90x60,
        }
      - {
          series: 'quorate_log_write_duration_seconds_bucket{job="q", instance="n1", le="0.5"}',
          values: 0+100x60,
        }
      - {
          series: 'quorate_log_write_duration_seconds_bucket{job="q", instance="n1", le="+Inf"}',
          values: 0+100x60,
        }
    alert_rule_test:
      - { alertname: QuorateSlowDisk, eval_time: 5m }
      - alertname: QuorateSlowDisk
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: q, instance: n1, severity: warning }
            exp_annotations:
              summary: Writes to the log of n1 take 475ms
              description: "Every write waits for the log on a majority of the nodes: `quorate runbook slow-disk`"

  - name: a store that is nearly full, and one without a bound
    interval: 15s
    input_series:
      - { series: 'quorate_space_bytes{job="q", instance="n1"}', values: 95x40 }
      - { series: 'quorate_space_max_bytes{job="q", instance="n1"}', values: 100x40 }
      - { series: 'quorate_space_bytes{job="unbounded", instance="n1"}', values: 95x40 }
      - { series: 'quorate_space_max_bytes{job="unbounded", instance="n1"}', values: 0x40 }
    alert_rule_test:
      - { alertname: QuorateSpace, eval_time: 4m45s }
      - alertname: QuorateSpace
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: q, severity: warning }
            exp_annotations:
              summary: 95% of the store's space is in use
              description: "Puts are rejected once the store is full. Delete keys, or raise --space-bytes-max on every node: `quorate runbook full-store`"

  - name: a state that fills the memory
    interval: 15s
    input_series:
      - series: quorate_memory_low{job="q", instance="n1"}
        values: 0x4 1x20
    alert_rule_test:
      - eval_time: 1m
        alertname: QuorateMemoryLow
        exp_alerts: []
      - eval_time: 3m
        alertname: QuorateMemoryLow
        exp_alerts:
          - exp_labels: { severity: critical, job: q, instance: n1 }
            exp_annotations:
              summary: The state of n1 fills its memory
              description: "Puts are rejected while too few nodes have free memory. Delete keys, or give Node.js a larger heap: `quorate runbook full-store`"

  - name: a disk that is nearly full
    interval: 15s
    input_series:
      - { series: 'quorate_disk_low{job="q", instance="n1"}', values: 1x20 }
    alert_rule_test:
      - { alertname: QuorateDiskLow, eval_time: 45s }
      - alertname: QuorateDiskLow
        eval_time: 1m
        exp_alerts:
          - exp_labels: { job: q, instance: n1, severity: critical }
            exp_annotations:
              summary: The disk of n1 is nearly full
              description: "The node gives up leadership. Free space on the disk of its data directory: `quorate runbook full-disk`"

  - name: backups that fail each minute, and a leader that has had none for two intervals
    interval: 1m
    input_series:
      - { series: 'quorate_backup_failures_total{job="q", instance="n1"}', values: 0x9 1+1x40 }
      - { series: 'quorate_backup_age_seconds{job="q", instance="n1"}', values: 6600+60x60 }
      - { series: 'quorate_backup_interval_seconds{job="q", instance="n1"}', values: 3600x60 }
      - { series: 'quorate_backup_interval_seconds{job="q", instance="n2"}', values: 3600x60 }
    alert_rule_test:
      - { alertname: QuorateBackupFails, eval_time: 10m }
      - alertname: QuorateBackupFails
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: q, severity: warning }
            exp_annotations:
              summary: Scheduled backups are failing
              description: "Search the leader's log for `the backup failed`. Often the disk of --backup-dir is full or not mounted."
      - { alertname: QuorateBackupOld, eval_time: 15m }
      - alertname: QuorateBackupOld
        eval_time: 16m
        exp_alerts:
          - exp_labels: { job: q, severity: warning }
            exp_annotations:
              summary: The newest backup is 2h 6m 0s old
              description: "The leader writes backups to --backup-dir, and logs the result of each attempt. `quorate backup create` makes one now."

  - name: a certificate that nobody renews
    interval: 1m
    input_series:
      - series: 'quorate_certificate_expiry_seconds{job="q", instance="n1", port="client"}'
        values: 1209840-60x30
    alert_rule_test:
      - { alertname: QuorateCertificateExpires, eval_time: 9m45s }
      - alertname: QuorateCertificateExpires
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: q, instance: n1, port: client, severity: warning }
            exp_annotations:
              summary: The CA or certificate of n1 for its client port expires in 13d 23h 54m 0s
              description: "Replace the file that the log of the node names; the node reloads it without a restart. Connections fail once it has expired: `quorate runbook expired-certificate`"
