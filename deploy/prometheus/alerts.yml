# Rules for Prometheus: `rule_files: [alerts.yml]`. Each says what to look at first. The nodes of a cluster are told by their job, and
# by their namespace where they have one: scrape every cluster under a job of its own.
groups:
  - name: quorate
    rules:
      - alert: QuorateNoLeader
        # A node that does not answer any more knows none either: else nobody would be called when all are gone.
        expr: >-
          max by (job, namespace) (
            quorate_has_leader or up == 0 and on (job, instance) present_over_time(quorate_has_leader[1d])
          ) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: No node knows a leader, so nothing can be written
          description: "`quorate status` shows which nodes answer. A majority must run and reach each other: `quorate runbook quorum-lost` when it never will."
      - alert: QuorateNodeDown
        expr: up == 0 and on (job, instance) present_over_time(quorate_has_leader[1d])
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: The last lines of its log say why it ended. With three nodes, the cluster stops if another one fails before it is back.
      - alert: QuorateNodeWithoutLeader
        expr: quorate_has_leader == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} knows no leader"
          description: It is cut off from the others, or they have none.
      - alert: QuorateLeaderChanges
        expr: max by (job, namespace) (increase(quorate_leader_changes_total[15m])) > 3
        labels: { severity: warning }
        annotations:
          summary: "The leader has changed {{ $value | humanize }} times in a quarter of an hour"
          description: "A disk, the network or a processor is too slow for the election timeout: `quorate runbook slow-disk`"
      - alert: QuorateMemberLags
        expr: quorate_follower_lag_entries > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} is {{ $value | humanize }} log entries behind"
          description: It is down, cut off, or slower than the others.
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
          description: "Every write waits for that on a majority of the nodes: `quorate runbook slow-disk`"
      - alert: QuorateSpace
        expr: max by (job, namespace) (quorate_space_bytes / (quorate_space_max_bytes > 0)) > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the space for keys is taken"
          description: "Once it is full, puts are refused. Delete keys, or raise --space-bytes-max on every node: `quorate runbook full-store`"
      - alert: QuorateMemoryLow
        expr: quorate_memory_low == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The state of {{ $labels.instance }} fills its memory"
          description: "Puts are refused while too few nodes have room. Delete keys, or give Node.js a larger heap: `quorate runbook full-store`"
      - alert: QuorateDiskLow
        expr: quorate_disk_low == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full"
          description: "The node does not lead any more. Make room on the disk of its data directory: `quorate runbook full-disk`"
      - alert: QuorateBackupFails
        expr: sum by (job, namespace) (increase(quorate_backup_failures_total[15m])) > 3
        labels: { severity: warning }
        annotations:
          summary: No backup can be made
          description: "The leader's log says why, `the backup failed`: often the disk of --backup-dir is full or not there."
      - alert: QuorateBackupOld
        expr: >-
          max by (job, namespace) (quorate_backup_age_seconds) > 2 * max by (job, namespace) (quorate_backup_interval_seconds)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The newest backup is {{ $value | humanizeDuration }} old"
          description: "The leader makes them in --backup-dir, and its log says what became of the last one. `quorate backup create` makes one now."
      - alert: QuorateCertificateExpires
        expr: quorate_certificate_expiry_seconds < 14 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} for its {{ $labels.port }} port expires in {{ $value | humanizeDuration }}"
          description: "Put a new one in its place, as `quorate cert node --force` does: the node takes it without a restart. Once it has expired, nobody connects any more: `quorate runbook expired-certificate`"
