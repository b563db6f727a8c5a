# Alerts for a RaftOrleans cluster. docs/reference/metrics.md explains the metrics.
#
# Each silo reports the whole cluster as it sees it. A silo that is cut off sees more trouble than there is, so most rules take the best view.
# The labels job and namespace tell clusters apart. Change them if yours differ in another label.
# A silo that restarts reports nothing for a while, and then too little. keep_firing_for bridges that; it needs Prometheus 2.42.
groups:
  - name: raft-data
    rules:
      # A cluster is remembered while it has targets, and for a day after that.
      - record: raft:cluster:known
        expr: >
          group by (job, namespace) (raft_cluster_health)
          or (group by (job, namespace) (up) and last_over_time(raft:cluster:known[1d]))

      - alert: RaftMetricsMissing
        expr: >
          (last_over_time(raft:cluster:known[1d]) unless on (job, namespace) raft_cluster_health)
          or (absent(raft_cluster_health) unless on () last_over_time(raft:cluster:known[1d]))
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: No silo of the cluster reports metrics, so its other alerts cannot fire.
          action: Check that the silos run, and that Prometheus can scrape them. A silo that waits for the founding silos does not listen yet.

      - alert: RaftGroupWithoutLeader
        expr: min by (job, namespace) (raft_cluster_groups_leaderless) > 0
        for: 1m
        keep_firing_for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Groups without a leader: {{ $value }}. Their calls fail."
          action: Start the silos that are away. The command raft cluster names the groups and the reasons.

      - alert: RaftCopiesDiffer
        expr: max by (job, namespace) (raft_cluster_groups_differing) > 0
        keep_firing_for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Groups whose copies differ: {{ $value }}."
          action: Look for a handler that is not deterministic. The command raft cluster names the groups.

      # Fewer than three silos can never survive a loss.
      - alert: RaftNoLossSurvived
        expr: >
          max by (job, namespace) (raft_cluster_losses_survived) == 0
          and max by (job, namespace) (sum without (raft_kind) (raft_cluster_silos)) >= 3
        for: 15m
        keep_firing_for: 5m
        labels: { severity: critical }
        annotations:
          summary: The loss of one more silo can stop a group.
          action: Stop no silo. Start the silos that are away, or add one.

      - alert: RaftSiloAway
        expr: min by (job, namespace) (raft_cluster_silos{raft_kind="away"}) > 0
        for: 5m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Silos that do not answer: {{ $value }}."
          action: Start them again, or remove them with raft silos remove.

      - alert: RaftNodesDown
        expr: min by (job, namespace) (raft_cluster_nodes_down) > 0
        for: 10m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Nodes that do not run: {{ $value }}."
          action: The command raft cluster names the nodes and the reasons.

      - alert: RaftNodesBehind
        expr: min by (job, namespace) (raft_cluster_nodes_behind) > 0
        for: 15m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Nodes that have not caught up: {{ $value }}."
          action: Check the disks and the network of their silos.

  - name: raft-repairs
    rules:
      # After a restart, the cluster waits for Raft:ReplaceAfter again before it reports the obstacle. Without a majority it reports none.
      - alert: RaftRepairBlocked
        expr: >
          min by (job, namespace) (raft_cluster_obstacles) > 0
          or (group by (job, namespace) (ALERTS{alertname="RaftRepairBlocked", alertstate="firing"})
            and min by (job, namespace) (raft_cluster_groups_leaderless) > 0)
        for: 10m
        keep_firing_for: 15m
        labels: { severity: warning }
        annotations:
          summary: Nodes should leave a silo and cannot.
          action: The command raft cluster names the obstacle. Usually the cluster needs one more silo.

      - alert: RaftRepairsSlow
        expr: max_over_time(min by (job, namespace) (sum without (raft_kind) (raft_cluster_repairs))[5m:30s]) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Repairs have been running for an hour. Left: {{ $value }}."
          action: Check that their number falls.

      - alert: RaftMaintenanceLeftOn
        expr: max by (job, namespace) (max_over_time(raft_cluster_maintenance[5m])) == 1
        for: 4h
        labels: { severity: warning }
        annotations:
          summary: Maintenance has been on for four hours, so the cluster repairs nothing.
          action: Run raft cluster maintenance off.

      # This covers the reasons that have no rule of their own.
      - alert: RaftClusterDegraded
        expr: min by (job, namespace) (raft_cluster_health) >= 1
        for: 30m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: The cluster has not been healthy for half an hour.
          action: The command raft cluster says why.

  - name: raft-silos
    rules:
      - alert: RaftQuotaNearlyUsed
        expr: max by (job, namespace) (raft_quota_usage_ratio) > 0.8
        for: 5m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A group uses {{ $value | humanizePercentage }} of its quota. At the quota, it rejects commands that add data."
          action: Delete data or raise the quota. The metric raft_state_size_bytes names the fullest groups.

      - alert: RaftDiskNearlyFull
        expr: min by (job, namespace, raft_silo) (raft_disk_free_bytes / raft_disk_size_bytes) < 0.15
        for: 5m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The disk of silo {{ $labels.raft_silo }} has {{ $value | humanizePercentage }} free."
          action: Enlarge the disk, or add a silo.

      # A repaired file needs no haste, but the alert must last until an operator sees it. A silo may find a file before its first scrape,
      # and counts a file that it cannot repair only once.
      - alert: RaftFileDamaged
        expr: >
          max by (job, namespace, raft_silo, raft_kind) (
            increase(raft_storage_damaged_total[6h]) > 0
            or (max_over_time(raft_storage_damaged_total[6h]) > 0 unless last_over_time(raft_storage_damaged_total[6h] offset 6h))
            or max_over_time(raft_storage_damaged_total{raft_kind="unrepaired"}[6h]) > 0)
        labels: { severity: warning }
        annotations:
          summary: "Silo {{ $labels.raft_silo }} has found a damaged file ({{ $labels.raft_kind }})."
          action: Check its disk. Its log names the file, and says why one could not be repaired.

      - alert: RaftLeaseLost
        expr: increase(raft_leases_lost_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "Silo {{ $labels.raft_silo }} has lost its lease ({{ $labels.raft_kind }}), so calls to its grains have waited or failed."
          action: Look for pauses of the process, processor limits and network faults.

      # A silo that finds no backup counts the age from its own start. This time does not move with a restart.
      - record: raft:backup:newest
        expr: >
          max by (job, namespace, raft_silo) (time() - raft_backup_age_seconds unless raft_backup_found == 0)
          or (last_over_time(raft:backup:newest[1d]) and on (job, namespace, raft_silo) raft_backup_age_seconds)
          or max by (job, namespace, raft_silo) (time() - raft_backup_age_seconds)

      - alert: RaftBackupOverdue
        expr: time() - raft:backup:newest > 2 * max by (job, namespace, raft_silo) (raft_backup_interval_seconds)
        for: 10m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Silo {{ $labels.raft_silo }} has saved no backup for two intervals."
          action: Its log says why.

      - alert: RaftHealthUnknown
        expr: max by (job, namespace, raft_silo) (raft_cluster_health) == 3
        for: 5m
        keep_firing_for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Silo {{ $labels.raft_silo }} cannot survey the cluster."
          action: Its log says what its start waits for. If it has started, its health check raft-cluster says why.
