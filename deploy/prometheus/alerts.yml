# Prometheus alerting rules: `rule_files: [alerts.yml]`. Each description says what to check first. Nodes are grouped into clusters by job,
# and by namespace if they have one, so scrape each cluster in a separate job.
groups:
  - name: quorate
    rules:
      - alert: QuorateUnreachable
        # A cluster is known by its job's name, by its pods' container, or by its metrics of the last week. Pending pods are no targets.
        # After you remove a cluster or rename its job, silence this alert for a week.
        expr: >-
          (
            group by (job, namespace) (
              max by (job, namespace) (up{job=~".*quorate.*"}) == 0
              or up{container="quorate"} == 0
              or present_over_time(quorate_has_leader[7d])
            )
            unless on (job, namespace) quorate_has_leader
          )
          or on () absent(quorate_has_leader)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No metrics from any node
          description: "Start the nodes. If `quorate status` reaches them, Prometheus's page of targets shows why it does not."
      - alert: QuorateNoLeader
        expr: max by (job, namespace) (quorate_has_leader) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: The cluster has no leader and cannot accept writes
          description: "`quorate status` shows which nodes respond. A majority must be running and connected. If it is permanently lost, see `quorate runbook quorum-lost`."
      - alert: QuorateNodeDown
        # Counts the nodes, because a pod's address changes when it is replaced, and a pending pod has none. A node counts
        # for 90 seconds after its last scrape, so that the gaps of a rolling restart do not add up.
        expr: max by (job, namespace) (quorate_members) - count by (job, namespace) (present_over_time(quorate_has_leader[90s]) or quorate_has_leader) > 0
        for: 1m
        # Both addresses of a replaced pod count for those 90 seconds, or for two scrapes, which must not end the alert.
        keep_firing_for: 3m
        labels: { severity: warning }
        annotations:
          summary: "No metrics from {{ $value }} of the members"
          description: "`quorate status` shows which node is down, and the end of its log why. If all respond, Prometheus does not scrape them all. With three nodes, the cluster stops if another one fails."
      - alert: QuorateNodeWithoutLeader
        expr: quorate_has_leader == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no leader"
          description: The node is partitioned from the others, or the cluster has no leader.
      - alert: QuorateLeaderChanges
        expr: max by (job, namespace) (increase(quorate_leader_changes_total[15m])) > 3
        labels: { severity: warning }
        annotations:
          summary: "The leader has changed {{ $value | humanize }} times in 15 minutes"
          description: "A disk, the network or a CPU is too slow for the election timeout: `quorate runbook slow-disk`"
      - alert: QuorateMemberLags
        expr: quorate_follower_lag_entries > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} is {{ $value | humanize }} log entries behind"
          description: The member is down, partitioned, or slower than the others.
      - alert: QuorateReplicationStalled
        expr: quorate_replication_stalled == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} receives heartbeats but no log entries"
          description: Check that large packets get from the leader to this node (MTU, proxies). The leader's log names any other cause.
      - alert: QuorateSlowDisk
        expr: histogram_quantile(0.99, rate(quorate_log_write_duration_seconds_bucket[5m])) > 0.25
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Writes to the log of {{ $labels.instance }} take {{ $value | humanizeDuration }}"
          description: "Every write waits for the log on a majority of the nodes: `quorate runbook slow-disk`"
      - alert: QuorateDiskStalled
        expr: quorate_log_pending_seconds > 10
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The log of {{ $labels.instance }} has waited {{ $value | humanizeDuration }} for its disk"
          description: "The node is running, but acknowledges no writes: `quorate runbook slow-disk`"
      - alert: QuorateApplyStalled
        expr: quorate_apply_pending_seconds > 10 unless quorate_log_pending_seconds > 10
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not apply committed entries"
          description: "The node serves no writes or linearizable reads: `quorate runbook slow-disk`"
      - alert: QuorateCheckpointStalled
        expr: quorate_checkpoint_pending_seconds > 300
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} completes no checkpoint of its state"
          description: "Its logs grow until one completes: `quorate runbook slow-disk`"
      - alert: QuorateSpace
        expr: max by (job, namespace) (quorate_space_bytes / (quorate_space_max_bytes > 0)) > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the store's space is in use"
          description: "Puts are rejected once the store is full. Delete keys, or raise --space-bytes-max on every node: `quorate runbook full-store`"
      - alert: QuorateMemoryLow
        expr: quorate_memory_low == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The state of {{ $labels.instance }} fills its memory"
          description: "Puts are rejected while too few nodes have free memory. Delete keys, or give Node.js a larger heap: `quorate runbook full-store`"
      - alert: QuorateDiskLow
        expr: quorate_disk_low == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full"
          description: "The node gives up leadership. Free space on the disk of its data directory: `quorate runbook full-disk`"
      - alert: QuorateDataFilesLost
        expr: quorate_data_files_lost == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has lost files of its data directory"
          description: "It acknowledges no writes. Take a backup before you stop it: `quorate runbook damaged-data-directory`"
      - alert: QuorateUnreadResponses
        expr: increase(quorate_response_memory_stalls_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} delays large reads"
          description: "Unread responses fill its memory for them. Look for hung or very slow clients that read large values."
      - alert: QuorateLogLinesDropped
        expr: increase(quorate_log_lines_dropped_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} drops log lines"
          description: "Check the container runtime, journal or disk that receives its stderr."
      - alert: QuorateBackupFails
        expr: sum by (job, namespace) (increase(quorate_backup_failures_total[15m])) > 3
        labels: { severity: warning }
        annotations:
          summary: Scheduled backups are failing
          description: "Search the leader's log for `the backup failed`. Often the disk of --backup-dir is full or not mounted."
      - alert: QuorateBackupOld
        expr: >-
          max by (job, namespace) (quorate_backup_age_seconds) > 2 * max by (job, namespace) (quorate_backup_interval_seconds)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The newest backup is {{ $value | humanizeDuration }} old"
          description: "The leader writes backups to --backup-dir, and logs the result of each attempt. `quorate backup create` makes one now."
      - alert: QuorateCertificateExpires
        expr: quorate_certificate_expiry_seconds < 14 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The CA or certificate of {{ $labels.instance }} for its {{ $labels.port }} port expires in {{ $value | humanizeDuration }}"
          description: "Replace the file that the log of the node names; the node reloads it without a restart. Connections fail once it has expired: `quorate runbook expired-certificate`"
