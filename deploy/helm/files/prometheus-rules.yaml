# Alerts for nodes that are scraped as the job "querator". The chart puts in the job and namespace of its release.
groups:
  - name: querator
    rules:
      - alert: QueratorNoNode
        expr: absent(up{job="querator"} == 1)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No node answers.
          description: Start the nodes. The last line of a node's log says why it ended.
      - alert: QueratorPartitionsNotServed
        expr: max by (job, namespace) (cluster_partitions_not_serving{job="querator"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions are not served."
          description: Run querator doctor, which names them, the cause and the remedy.
      - alert: QueratorNoLeader
        expr: min by (job, namespace) (cluster_renewal_age_seconds{job="querator"}) > 5
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No node leads, so partitions cannot change their owner.
          description: Start the missing seeds.
      - alert: QueratorPartitionsMissing
        expr: max by (job, namespace) (queue_missing_partitions{job="querator"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions are not in the configured databases."
          description: See missing_partitions in GET /cluster, and correct the storages.
      - alert: QueratorNodeDown
        expr: up{job="querator"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} does not answer.
          description: Start it again.
      # A node that is cut off misses all other seeds, so only nodes that reach a leader count.
      - alert: QueratorSeedMissing
        expr: >-
          max by (job, namespace, seed) (cluster_seed_missing{job="querator"} > 0
          and ignoring (seed) cluster_seed_failures_tolerated{job="querator"} >= 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Seed node {{ $labels.seed }} is missing or cannot vote, so the cluster survives fewer failures.
          description: Start the node. If it is running, querator doctor names the cause.
      - alert: QueratorSeedsShareMachine
        expr: max by (job, namespace) (cluster_seed_majority_on_one_machine{job="querator"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: One machine holds a majority of the seed nodes, so its loss would stop failover.
          description: Run querator doctor to see which machine it is, and move a seed node to another machine.
      - alert: QueratorNodeCutOff
        expr: cluster_renewal_age_seconds{job="querator"} > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} reaches no node that leads.
          description: Check the network between the nodes.
      - alert: QueratorFrequentFailovers
        expr: max by (job, namespace) (sum without (cause) (increase(cluster_failover_seconds_count{job="querator"}[1h]))) > 3
        labels: {severity: warning}
        annotations:
          summary: Nodes come and go.
          description: Check their memory, pauses and network.
      - alert: QueratorLateRenewals
        expr: increase(cluster_renewals_late_total{job="querator"}[10m]) > 10
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} or its network pauses.
          description: Give it more processor time, or raise cluster.lease.
      - alert: QueratorFencedCommits
        expr: sum by (job, namespace) (increase(queue_commits_fenced_total{job="querator"}[10m])) > 0
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: Nodes keep taking partitions from each other.
          description: If two clusters use one schema, give each its own.
      # The second part catches runs that a node counts at its start, before it is first scraped.
      - alert: QueratorScheduleMissed
        expr: >-
          increase(queue_schedule_runs_missed_total{job="querator"}[1h]) > 0
          or (queue_schedule_runs_missed_total{job="querator"} > 0
          unless queue_schedule_runs_missed_total{job="querator"} offset 15m)
        labels: {severity: warning}
        annotations:
          summary: A schedule has missed a run.
          description: The log of {{ $labels.instance }} names the queue and the schedule. Run it by hand, or raise its catch_up.
      - alert: QueratorStorageHistoryLost
        expr: sum by (job, namespace) (increase(queue_storage_history_lost_total{job="querator"}[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: A database has lost commits in a failover or restore.
          description: The log lines storage_history_lost name the queues. Produce missing items again, and use synchronous replication.
      - alert: QueratorUnsafeSetting
        expr: max by (job, namespace, setting) (queue_storage_unsafe_settings{job="querator"}) > 0
        labels: {severity: critical}
        annotations:
          summary: A database's setting {{ $labels.setting }} was changed to an unsafe value.
          description: Run querator doctor, which names the storage and the safe value.
      - alert: QueratorSnapshotHeld
        expr: max by (job, namespace, storage) (queue_storage_snapshot_seconds{job="querator"}) > 900
        labels: {severity: warning}
        annotations:
          summary: A snapshot has kept storage {{ $labels.storage }} from removing deleted rows for {{ $value | humanizeDuration }}.
          description: Run querator doctor, which names the holder, and watch the database's disk.
      - alert: QueratorItemsDropped
        expr: sum by (job, namespace, queue) (increase(queue_items_dropped_total{job="querator"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: Queue {{ or $labels.queue "(other queues)" }} has deleted items that nobody completed.
          description: Give it a dead_queue.
      - alert: QueratorItemsRetrying
        expr: >-
          sum by (job, namespace, queue) (queue_retrying_items{job="querator"})
          > sum by (job, namespace, queue) (increase(queue_items_completed_total{job="querator"}[5m]))
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Queue {{ or $labels.queue "(other queues)" }} has {{ $value }} items that have failed and wait for a retry.
          description: querator explain lists their errors by cause.
      # Items are meant to wait in dead queues, which are known here by the end of their names.
      - alert: QueratorItemsWait
        expr: max by (job, namespace, queue) (queue_oldest_waiting_seconds{job="querator", queue!~".*[-_.]dead"}) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: An item of queue {{ or $labels.queue "(other queues)" }} has waited for {{ $value | humanizeDuration }}.
          description: querator explain says why.
      - alert: QueratorStalled
        expr: max by (job, namespace, queue) (queue_stalled_seconds{job="querator"}) >= 20
        labels: {severity: warning}
        annotations:
          summary: Push delivery, a subscription or a transfer of queue {{ or $labels.queue "(other queues)" }} has made no progress for {{ $value | humanizeDuration }}.
          description: querator explain says why.
      - alert: QueratorJoinBlocked
        expr: sum by (job, namespace, queue) (queue_blocked_joins{job="querator"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Items of queue {{ or $labels.queue "(other queues)" }} wait for parts that make no progress.
          description: querator explain says why.
      - alert: QueratorGroupBlocked
        expr: sum by (job, namespace, queue) (queue_blocked_groups{job="querator"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: In queue {{ or $labels.queue "(other queues)" }}, items that keep failing or being given back block {{ $value }} of the groups.
          description: querator explain {{ or $labels.queue "QUEUE" }} names the groups and their items. Deploy a fix, or skip an item with querator cancel.
      - alert: QueratorOutboxStalled
        expr: outbox_stalled_seconds{job="querator"} >= 20 or outbox_up{job="querator"} == 0
        for: 10s
        labels: {severity: warning}
        annotations:
          summary: Outbox {{ $labels.outbox }} makes no progress.
          description: querator outbox ls says why.
      - alert: QueratorLeasesNearLimit
        expr: queue_leases{job="querator"} / queue_leases_max{job="querator"} > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} will soon lease no more items.
          description: Complete sooner, or raise queue.leases-max.
      - alert: QueratorProducesRefused
        expr: sum by (job, namespace) (rate(http_handler_answers_total{job="querator", path="/v1/queue.produce", code=~"454|5.."}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Produces are refused.
          description: A database is away, a queue is paused or overloaded, or a quota is used up. Begin with GET /health.
      - alert: QueratorSlowCommits
        expr: histogram_quantile(0.99, sum by (job, namespace, le) (rate(queue_commit_seconds_bucket{job="querator"}[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: One commit in a hundred takes {{ $value | humanizeDuration }} or more.
          description: Look at the disk of the database.
      # A short-lived certificate always has less than a week left. Issuers renew it when a third or more of its lifetime is left.
      - alert: QueratorCertificateExpires
        expr: >-
          tls_certificate_seconds_left{job="querator"} < 7 * 86400
          unless tls_certificate_seconds_left{job="querator"} > tls_certificate_lifetime_seconds{job="querator"} / 5
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.listener }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          description: Renew it. The node reads the new files by itself.
      - alert: QueratorCertificateUnusable
        expr: increase(tls_reload_failures_total{job="querator"}[10m]) > 5
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} cannot use its new TLS files.
          description: Its log says why.
