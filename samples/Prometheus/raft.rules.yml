# Alerts for a RaftOrleans cluster. docs/reference/metrics.md explains the metrics.
#
# Each silo reports the whole cluster as it sees it. A silo that is cut off sees more trouble than there is, so most rules take the best view.
# The labels job and namespace tell clusters apart. Change them if yours differ in another label.
groups:
  - name: raft-data
    rules:
      - alert: RaftGroupWithoutLeader
        expr: min by (job, namespace) (raft_cluster_groups_leaderless) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Groups without a leader: {{ $value }}. Their calls fail."
          action: Start the silos that are away. The command raft cluster names the groups and the reasons.

      - alert: RaftCopiesDiffer
        expr: max by (job, namespace) (raft_cluster_groups_differing) > 0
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
        labels: { severity: critical }
        annotations:
          summary: The loss of one more silo can stop a group.
          action: Stop no silo. Start the silos that are away, or add one.

      - alert: RaftSiloAway
        expr: min by (job, namespace) (raft_cluster_silos{raft_kind="away"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Silos that do not answer: {{ $value }}."
          action: Start them again, or remove them with raft silos remove.

      - alert: RaftNodesDown
        expr: min by (job, namespace) (raft_cluster_nodes_down) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Nodes that do not run: {{ $value }}."
          action: The command raft cluster names the nodes and the reasons.

      - alert: RaftNodesBehind
        expr: min by (job, namespace) (raft_cluster_nodes_behind) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Nodes that have not caught up: {{ $value }}."
          action: Check the disks and the network of their silos.

  - name: raft-repairs
    rules:
      - alert: RaftRepairBlocked
        expr: min by (job, namespace) (raft_cluster_obstacles) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Silos whose nodes should leave and cannot: {{ $value }}."
          action: The command raft cluster names the obstacle. Usually the cluster needs one more silo.

      - alert: RaftRepairsSlow
        expr: min by (job, namespace) (sum without (raft_kind) (raft_cluster_repairs)) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Repairs have been running for an hour. Left: {{ $value }}."
          action: Check that their number falls.

      - alert: RaftMaintenanceLeftOn
        expr: min by (job, namespace) (raft_cluster_maintenance) == 1
        for: 4h
        labels: { severity: warning }
        annotations:
          summary: Maintenance has been on for four hours, so the cluster repairs nothing.
          action: Run raft cluster maintenance off.

      # This covers the reasons that have no rule of their own.
      - alert: RaftClusterDegraded
        expr: min by (job, namespace) (raft_cluster_health) == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: The cluster has been degraded for half an hour.
          action: The command raft cluster says why.

  - name: raft-silos
    rules:
      - alert: RaftQuotaNearlyUsed
        expr: max by (job, namespace) (raft_quota_usage_ratio) > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A group uses {{ $value | humanizePercentage }} of its quota. At the quota, it rejects commands that add data."
          action: Delete data or raise the quota. The metric raft_state_size_bytes names the fullest groups.

      - alert: RaftDiskNearlyFull
        expr: raft_disk_free_bytes / raft_disk_size_bytes < 0.15
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The disk of silo {{ $labels.raft_silo }} has {{ $value | humanizePercentage }} free."
          action: Enlarge the disk, or add a silo.

      # A repaired file needs no haste, but the alert must last until an operator sees it.
      - alert: RaftFileDamaged
        expr: increase(raft_storage_damaged_total[6h]) > 0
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

      - alert: RaftBackupOverdue
        expr: raft_backup_age_seconds > 2 * raft_backup_interval_seconds
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Silo {{ $labels.raft_silo }} has saved no backup for two intervals."
          action: Its log says why.

      - alert: RaftHealthUnknown
        expr: raft_cluster_health == 3
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Silo {{ $labels.raft_silo }} cannot survey the cluster."
          action: Its health check raft-cluster says why.

      - alert: RaftMetricsMissing
        expr: absent(raft_cluster_health)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: No silo reports metrics, so no other alert can fire.
          action: Check that the silos run, and that Prometheus scrapes the meter RaftOrleans.
