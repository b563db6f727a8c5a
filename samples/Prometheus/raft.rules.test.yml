# Run with: promtool test rules raft.rules.test.yml
# Each check lists all alerts that fire at its time. A series has one value a minute.
rule_files: [raft.rules.yml]
evaluation_interval: 1m

tests:
  - name: A healthy cluster has no alert
    interval: 1m
    input_series:
      - { series: 'raft_cluster_health{raft_silo="a"}', values: 0x300 }
      - { series: 'raft_cluster_losses_survived{raft_silo="a"}', values: 1x300 }
      - { series: 'raft_cluster_silos{raft_silo="a", raft_kind="running"}', values: 3x300 }
      - { series: 'raft_cluster_silos{raft_silo="a", raft_kind="away"}', values: 0x300 }
      - { series: 'raft_cluster_groups_leaderless{raft_silo="a"}', values: 0x300 }
      - { series: 'raft_cluster_groups_differing{raft_silo="a"}', values: 0x300 }
      - { series: 'raft_cluster_nodes_down{raft_silo="a"}', values: 0x300 }
      - { series: 'raft_cluster_nodes_behind{raft_silo="a"}', values: 0x300 }
      - { series: 'raft_cluster_obstacles{raft_silo="a"}', values: 0x300 }
      - { series: 'raft_cluster_maintenance{raft_silo="a"}', values: 0x300 }
      - { series: 'raft_cluster_repairs{raft_silo="a", raft_kind="running"}', values: 0x300 }
      - { series: 'raft_quota_usage_ratio{raft_silo="a"}', values: 0.8x300 }
      - { series: 'raft_disk_free_bytes{raft_silo="a"}', values: 15x300 }
      - { series: 'raft_disk_size_bytes{raft_silo="a"}', values: 100x300 }
      - { series: 'raft_leases_lost_total{raft_silo="a", raft_kind="stalled"}', values: 2x300 }
    promql_expr_test:
      - expr: &firing count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5h

  - name: A silo that stays away raises more alerts over time
    interval: 1m
    input_series:
      - { series: 'raft_cluster_health{raft_silo="a"}', values: 1x30 }
      - { series: 'raft_cluster_losses_survived{raft_silo="a"}', values: 0x30 }
      - { series: 'raft_cluster_silos{raft_silo="a", raft_kind="running"}', values: 2x30 }
      - { series: 'raft_cluster_silos{raft_silo="a", raft_kind="away"}', values: 1x30 }
      - { series: 'raft_cluster_nodes_down{raft_silo="a"}', values: 7x30 }
      - { series: 'raft_cluster_obstacles{raft_silo="a"}', values: 0x4 1x25 }
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="RaftSiloAway"}', value: 1 }
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RaftSiloAway"}', value: 1 }
          - { labels: '{alertname="RaftNodesDown"}', value: 1 }
      - expr: *firing
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="RaftSiloAway"}', value: 1 }
          - { labels: '{alertname="RaftNodesDown"}', value: 1 }
          - { labels: '{alertname="RaftNoLossSurvived"}', value: 1 }
          - { labels: '{alertname="RaftRepairBlocked"}', value: 1 }
          - { labels: '{alertname="RaftClusterDegraded"}', value: 1 }

  - name: A single silo is not expected to survive a loss
    interval: 1m
    input_series:
      - { series: 'raft_cluster_health{raft_silo="a"}', values: 0x30 }
      - { series: 'raft_cluster_losses_survived{raft_silo="a"}', values: 0x30 }
      - { series: 'raft_cluster_silos{raft_silo="a", raft_kind="running"}', values: 1x30 }
    promql_expr_test:
      - expr: *firing
        eval_time: 30m

  - name: A group lacks a leader only if no silo sees one
    interval: 1m
    input_series:
      - { series: 'raft_cluster_health{raft_silo="a"}', values: 2x10 }
      - { series: 'raft_cluster_groups_leaderless{raft_silo="a"}', values: 7x10 }
      - { series: 'raft_cluster_groups_leaderless{raft_silo="b"}', values: 0x4 1x5 }
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="RaftGroupWithoutLeader"}', value: 1 }

  - name: One report of differing copies is enough
    interval: 1m
    input_series:
      - { series: 'raft_cluster_health{raft_silo="a"}', values: 1x1 }
      - { series: 'raft_cluster_groups_differing{raft_silo="a"}', values: 0 1 }
      - { series: 'raft_cluster_groups_differing{raft_silo="b"}', values: 0 0 }
    promql_expr_test:
      - expr: *firing
        eval_time: 0m
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - { labels: '{alertname="RaftCopiesDiffer"}', value: 1 }

  - name: Work that lasts too long
    interval: 1m
    input_series:
      - { series: 'raft_cluster_health{raft_silo="a"}', values: 0x240 }
      - { series: 'raft_cluster_nodes_behind{raft_silo="a"}', values: 1x240 }
      - { series: 'raft_cluster_repairs{raft_silo="a", raft_kind="running"}', values: 0x240 }
      - { series: 'raft_cluster_repairs{raft_silo="a", raft_kind="waiting"}', values: 5x240 }
      - { series: 'raft_cluster_maintenance{raft_silo="a"}', values: 1x240 }
    promql_expr_test:
      - expr: *firing
        eval_time: 14m
      - expr: *firing
        eval_time: 59m
        exp_samples:
          - { labels: '{alertname="RaftNodesBehind"}', value: 1 }
      - expr: *firing
        eval_time: 4h
        exp_samples:
          - { labels: '{alertname="RaftNodesBehind"}', value: 1 }
          - { labels: '{alertname="RaftRepairsSlow"}', value: 1 }
          - { labels: '{alertname="RaftMaintenanceLeftOn"}', value: 1 }

  - name: The limits of one silo, its first lost lease and its first damaged file
    interval: 1m
    input_series:
      - { series: 'raft_cluster_health{raft_silo="a"}', values: 0x20 }
      - { series: 'raft_quota_usage_ratio{raft_silo="a"}', values: 0.81x20 }
      - { series: 'raft_quota_usage_ratio{raft_silo="b"}', values: 0x20 }
      - { series: 'raft_disk_free_bytes{raft_silo="a"}', values: 14x20 }
      - { series: 'raft_disk_size_bytes{raft_silo="a"}', values: 100x20 }
      - { series: 'raft_leases_lost_total{raft_silo="a", raft_kind="stalled"}', values: 0 1x19 }
      - { series: 'raft_storage_damaged_total{raft_silo="a", raft_kind="repaired"}', values: 0x4 1x15 }
      - { series: 'raft_storage_damaged_total{raft_silo="a", raft_kind="unrepaired"}', values: 0x20 }
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - { labels: '{alertname="RaftLeaseLost"}', value: 1 }
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RaftQuotaNearlyUsed"}', value: 1 }
          - { labels: '{alertname="RaftDiskNearlyFull"}', value: 1 }
          - { labels: '{alertname="RaftFileDamaged"}', value: 1 }

  - name: A backup may be late by one interval
    interval: 1m
    input_series:
      - { series: 'raft_cluster_health{raft_silo="a"}', values: 0x140 }
      - { series: 'raft_backup_age_seconds{raft_silo="a"}', values: 0+60x140 }
      - { series: 'raft_backup_interval_seconds{raft_silo="a"}', values: 3600x140 }
    promql_expr_test:
      - expr: *firing
        eval_time: 125m
      - expr: *firing
        eval_time: 135m
        exp_samples:
          - { labels: '{alertname="RaftBackupOverdue"}', value: 1 }

  - name: A backup that was never saved is overdue although the silo restarts every hour, until one is saved
    interval: 1m
    input_series:
      - { series: 'raft_cluster_health{raft_silo="a"}', values: 0x260 }
      - { series: 'raft_backup_age_seconds{raft_silo="a"}', values: 0+60x59 0+60x59 0+60x59 0+60x59 0+60x20 }
      - { series: 'raft_backup_interval_seconds{raft_silo="a"}', values: 3600x260 }
      - { series: 'raft_backup_found{raft_silo="a"}', values: 0x239 1x20 }
    promql_expr_test:
      - expr: *firing
        eval_time: 125m
      - expr: *firing
        eval_time: 190m
        exp_samples:
          - { labels: '{alertname="RaftBackupOverdue"}', value: 1 }
      - expr: *firing
        eval_time: 250m

  - name: A file that was found before the first scrape counts, and one that is not repaired keeps counting
    interval: 1m
    input_series:
      - { series: 'raft_cluster_health{raft_silo="a"}', values: 0x480 }
      - { series: 'raft_storage_damaged_total{raft_silo="a", raft_kind="repaired"}', values: 1x480 }
      - { series: 'raft_storage_damaged_total{raft_silo="a", raft_kind="unrepaired"}', values: 1x480 }
    promql_expr_test:
      - expr: *firing
        eval_time: 5h
        exp_samples:
          - { labels: '{alertname="RaftFileDamaged"}', value: 2 }
      - expr: *firing
        eval_time: 8h
        exp_samples:
          - { labels: '{alertname="RaftFileDamaged"}', value: 1 }

  - name: Alerts last through a restart of all silos, which get new addresses
    interval: 1m
    input_series:
      - { series: 'raft_cluster_health{raft_silo="a", instance="old"}', values: 0x20 stale }
      - { series: 'raft_cluster_health{raft_silo="a", instance="new"}', values: _x24 0x20 }
      - { series: 'raft_cluster_groups_differing{raft_silo="a", instance="old"}', values: 1x20 stale }
      - { series: 'raft_cluster_groups_differing{raft_silo="a", instance="new"}', values: _x24 0 1x4 0x15 }
      - { series: 'raft_disk_free_bytes{raft_silo="a", instance="old"}', values: 14x20 stale }
      - { series: 'raft_disk_free_bytes{raft_silo="a", instance="new"}', values: _x24 14x5 50x15 }
      - { series: 'raft_disk_size_bytes{raft_silo="a", instance="old"}', values: 100x20 stale }
      - { series: 'raft_disk_size_bytes{raft_silo="a", instance="new"}', values: _x24 100x20 }
    promql_expr_test:
      - expr: *firing
        eval_time: 24m
        exp_samples:
          - { labels: '{alertname="RaftCopiesDiffer"}', value: 1 }
          - { labels: '{alertname="RaftDiskNearlyFull"}', value: 1 }
      - expr: *firing
        eval_time: 36m

  - name: Silence is an alert
    interval: 1m
    input_series:
      - { series: 'raft_cluster_health{raft_silo="a"}', values: 3x5 stale }
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="RaftHealthUnknown"}', value: 1 }
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - { labels: '{alertname="RaftMetricsMissing"}', value: 1 }

  - name: So is a Prometheus that has never seen a silo
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="RaftMetricsMissing"}', value: 1 }

  - name: A dead cluster beside a live one alerts while it has targets, and a retired one for a day
    interval: 5m
    input_series:
      - { series: 'raft_cluster_health{job="shop", namespace="live"}', values: 0x320 }
      - { series: 'raft_cluster_health{job="shop", namespace="dead"}', values: 0 stale }
      - { series: 'raft_cluster_health{job="shop", namespace="retired"}', values: 0 stale }
      - { series: 'up{job="shop", namespace="dead"}', values: 1 0x320 }
      - { series: 'up{job="other"}', values: 0x320 }
    promql_expr_test:
      - expr: &missing count by (namespace) (ALERTS{alertstate="firing", alertname="RaftMetricsMissing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{namespace="dead"}', value: 1 }
          - { labels: '{namespace="retired"}', value: 1 }
      - expr: *missing
        eval_time: 26h
        exp_samples:
          - { labels: '{namespace="dead"}', value: 1 }
