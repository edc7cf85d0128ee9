# For promtool test rules: all is well for ten minutes, then everything goes wrong.
rule_files: [../../../../helm/files/prometheus-rules.yaml]
evaluation_interval: 15s
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="querator"}', values: 1+0x10 0+0x30}
      - {series: 'cluster_partitions_not_serving{job="querator"}', values: 0+0x9 2 2+0x30}
      - {series: 'cluster_renewal_age_seconds{job="querator"}', values: 0.3+0x10 60+60x30}
      - {series: 'cluster_failover_seconds_count{job="querator", cause="silent"}', values: 1+0x10 2+1x30}
      - {series: 'cluster_renewals_late_total{job="querator"}', values: 50+0x10 50+5x30}
      - {series: 'cluster_seed_majority_on_one_machine{job="querator"}', values: 0+0x10 1+0x30}
      - {series: 'queue_missing_partitions{job="querator"}', values: 0+0x10 1+0x30}
      - {series: 'queue_commits_fenced_total{job="querator"}', values: 0 1+0x9 2+1x30}
      - {series: 'queue_schedule_runs_missed_total{job="querator", instance="running"}', values: 0+0x10 1+0x30}
      - {series: 'queue_schedule_runs_missed_total{job="querator", instance="started"}', values: _x30 1+0x11}
      - {series: 'queue_storage_history_lost_total{job="querator"}', values: 0+0x10 3+0x30}
      - {series: 'queue_storage_unsafe_settings{job="querator", setting="fsync"}', values: 0+0x10 1+0x30}
      - {series: 'queue_storage_snapshot_seconds{job="querator", storage="default"}', values: 0+60x41}
      - {series: 'queue_items_dropped_total{job="querator", queue="a"}', values: 7+0x10 8+0x30}
      - {series: 'queue_oldest_waiting_seconds{job="querator", queue="a"}', values: 1+0x10 60+60x30}
      - {series: 'queue_oldest_waiting_seconds{job="querator", queue="a-dead"}', values: 9000+60x41}
      - {series: 'queue_retrying_items{job="querator", queue="a"}', values: 0+0x10 120+0x30}
      - {series: 'queue_items_completed_total{job="querator", queue="a"}', values: 30+0x41}
      - {series: 'queue_retrying_items{job="querator", queue="busy"}', values: 120+0x41}
      - {series: 'queue_items_completed_total{job="querator", queue="busy"}', values: 0+1000x41}
      - {series: 'queue_stalled_seconds{job="querator", queue="a"}', values: 0+0x10 60+60x30}
      - {series: 'queue_blocked_joins{job="querator", queue="a"}', values: 0+0x10 1+0x30}
      - {series: 'queue_blocked_groups{job="querator", queue="a"}', values: 0+0x10 2+0x30}
      - {series: 'queue_leases{job="querator"}', values: 500+0x10 900+0x30}
      - {series: 'queue_leases_max{job="querator"}', values: 1000+0x41}
      - {series: 'http_handler_answers_total{job="querator", path="/v1/queue.produce", code="454"}', values: 0+0x10 9+9x30}
      - {series: 'queue_commit_seconds_bucket{job="querator", le="0.1"}', values: 0+100x10 1000+50x30}
      - {series: 'queue_commit_seconds_bucket{job="querator", le="1"}', values: 0+100x41}
      - {series: 'queue_commit_seconds_bucket{job="querator", le="+Inf"}', values: 0+100x41}
      - {series: 'tls_certificate_seconds_left{job="querator"}', values: 606000-60x41}
      - {series: 'tls_certificate_lifetime_seconds{job="querator"}', values: 7776000+0x41}
      - {series: 'tls_reload_failures_total{job="querator"}', values: 0 1+0x9 7+6x30}
    promql_expr_test:
      - {eval_time: 10m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
      - eval_time: 40m
        expr: count by (severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{severity="critical"}', value: 6}
          - {labels: '{severity="warning"}', value: 20}
  # Groups are blocked on two nodes from 1 m on. In the queue "healed", a fix is deployed at 4 m.
  - interval: 1m
    input_series:
      - {series: 'queue_blocked_groups{job="querator", instance="a", queue="orders"}', values: 0 2+0x9}
      - {series: 'queue_blocked_groups{job="querator", instance="b", queue="orders"}', values: 0 1+0x9}
      - {series: 'queue_blocked_groups{job="querator", instance="a", queue="healed"}', values: 0 1 1 1 0+0x6}
    alert_rule_test:
      - {eval_time: 5m, alertname: QueratorGroupBlocked, exp_alerts: []}
      - eval_time: 7m
        alertname: QueratorGroupBlocked
        exp_alerts:
          - exp_labels: {job: querator, queue: orders, severity: warning}
            exp_annotations:
              summary: In queue orders, items that keep failing or being given back block 3 of the groups.
              description: querator explain orders names the groups and their items. Deploy a fix, or skip an item with querator cancel.
  # The seed node c is cut off from a and b at 2 m.
  - interval: 1m
    input_series:
      - {series: 'cluster_seed_failures_tolerated{job="querator", instance="a"}', values: 1 1 0+0x8}
      - {series: 'cluster_seed_missing{job="querator", instance="a", seed="b"}', values: 0+0x10}
      - {series: 'cluster_seed_missing{job="querator", instance="a", seed="c"}', values: 0 0 1+0x8}
      - {series: 'cluster_seed_failures_tolerated{job="querator", instance="c"}', values: 1 1 -1+0x8}
      - {series: 'cluster_seed_missing{job="querator", instance="c", seed="b"}', values: 0 0 1+0x8}
      - {series: 'cluster_seed_missing{job="querator", instance="c", seed="c"}', values: 0+0x10}
    promql_expr_test:
      - {eval_time: 5m, expr: 'ALERTS{alertname="QueratorSeedMissing", alertstate="firing"}', exp_samples: []}
      - eval_time: 10m
        expr: count by (seed) (ALERTS{alertname="QueratorSeedMissing", alertstate="firing"})
        exp_samples:
          - {labels: '{seed="c"}', value: 1}
  # Certificates that live for six days (518400 s), or for ten years.
  - interval: 1m
    input_series:
      - {series: 'tls_certificate_seconds_left{job="querator", instance="renewed-in-time"}', values: 172860 172800 518400}
      - {series: 'tls_certificate_lifetime_seconds{job="querator", instance="renewed-in-time"}', values: 518400+0x2}
      - {series: 'tls_certificate_seconds_left{job="querator", instance="overdue"}', values: 100000-60x2}
      - {series: 'tls_certificate_lifetime_seconds{job="querator", instance="overdue"}', values: 518400+0x2}
      - {series: 'tls_certificate_seconds_left{job="querator", instance="a-year-left"}', values: 31536000-60x2}
      - {series: 'tls_certificate_lifetime_seconds{job="querator", instance="a-year-left"}', values: 315360000+0x2}
      - {series: 'tls_certificate_seconds_left{job="querator", instance="without-lifetime"}', values: 500000-60x2}
    promql_expr_test:
      - eval_time: 1m
        expr: count by (instance) (ALERTS{alertname="QueratorCertificateExpires"})
        exp_samples:
          - {labels: '{instance="overdue"}', value: 1}
          - {labels: '{instance="without-lifetime"}', value: 1}
  # Work stops at 15 s. The outbox "blip" never fails for two scrapes in a row.
  - interval: 15s
    input_series:
      - {series: 'queue_stalled_seconds{job="querator", queue="stopped"}', values: 0 0+15x3}
      - {series: 'queue_stalled_seconds{job="querator", queue="busy"}', values: 0 3 1 8 2}
      - {series: 'outbox_stalled_seconds{job="querator", outbox="held"}', values: 0 0+15x3}
      - {series: 'outbox_up{job="querator", outbox="down"}', values: 1 0 0 0 0}
      - {series: 'outbox_up{job="querator", outbox="blip"}', values: 1 0 1 1 0}
    promql_expr_test:
      - eval_time: 1m
        expr: count by (queue, outbox) (ALERTS{alertname=~".*Stalled", alertstate="firing"})
        exp_samples:
          - {labels: '{queue="stopped"}', value: 1}
          - {labels: '{outbox="held"}', value: 1}
          - {labels: '{outbox="down"}', value: 1}
  # More queues than labels, with the series that QueueLabelsTest expects of a node. On node a, "lossy" gets a label at 3 m for one
  # dropped item, and loses it at 21 m. "recovered" loses its label and gets it again. "shared" retries on node a, and works on node b.
  - interval: 1m
    input_series:
      - {series: 'queue_items_dropped_total{job="querator", instance="a"}', values: 0+0x30}
      - {series: 'queue_items_dropped_total{job="querator", instance="a", queue="lossy"}', values: _x3 0 0 1+0x15 stale}
      - {series: 'queue_items_dropped_total{job="querator", instance="a", queue="recovered"}', values: 4+0x5 stale _x5 0+0x18}
      - {series: 'queue_retrying_items{job="querator", instance="a", queue="shared"}', values: _x3 20+0x27}
      - {series: 'queue_items_completed_total{job="querator", instance="a", queue="shared"}', values: _x3 0+0x27}
      - {series: 'queue_items_completed_total{job="querator", instance="b", queue="shared"}', values: _x5 0+100x25}
      - {series: 'queue_stalled_seconds{job="querator", instance="b"}', values: 0+0x28 60 120}
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, queue) (ALERTS{alertname!="QueratorNoNode"})
        exp_samples:
          - {labels: '{alertname="QueratorItemsDropped", queue="lossy"}', value: 1}
          - {labels: '{alertname="QueratorStalled"}', value: 1}
    alert_rule_test:
      - eval_time: 30m
        alertname: QueratorStalled
        exp_alerts:
          - exp_labels: {job: querator, severity: warning}
            exp_annotations:
              summary: Push delivery, a subscription or a transfer of queue (other queues) has made no progress for 2m 0s.
              description: querator explain says why.
