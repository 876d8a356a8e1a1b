# Checks that alerts keep firing for days: `promtool test rules long-outages.test.yml`. At the interval of alerts.test.yml, that takes minutes.
rule_files: [alerts.yml]
evaluation_interval: 6h
tests:
  - name: a node that is down for ten days
    interval: 6h
    input_series:
      - { series: 'quorate_members{job="q", instance="n1"}', values: 3x40 }
      - { series: 'quorate_has_leader{job="q", instance="n1"}', values: 1x40 }
      - { series: 'quorate_has_leader{job="q", instance="n2"}', values: 1x40 }
      - { series: 'quorate_has_leader{job="q", instance="n3"}', values: 1 stale }
      - { series: 'up{job="q", instance="n3"}', values: 1 0x39 }
    promql_expr_test:
      - expr: &firing count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 10d
        exp_samples: [{ labels: '{alertname="QuorateNodeDown", job="q"}', value: 1 }]

  - name: all pods of the only cluster are pending for ten days
    interval: 6h
    input_series:
      - { series: 'quorate_has_leader{job="q", instance="n1"}', values: 1 stale }
    promql_expr_test:
      - {
          expr: *firing,
          eval_time: 10d,
          exp_samples: [{ labels: '{alertname="QuorateUnreachable"}', value: 1 }],
        }

  - name: beside a cluster that is well, one is down for ten days, and one without targets is forgotten after a week
    interval: 6h
    input_series:
      - { series: 'quorate_has_leader{job="well", instance="n1"}', values: 1x40 }
      - { series: 'quorate_has_leader{job="quorate", instance="n1"}', values: 1 stale }
      - { series: 'up{job="quorate", instance="n1"}', values: 1 0x39 }
      - { series: 'quorate_has_leader{job="removed", instance="n1"}', values: 1 stale }
    promql_expr_test:
      - expr: *firing
        eval_time: 6d
        exp_samples:
          - { labels: '{alertname="QuorateUnreachable", job="quorate"}', value: 1 }
          - { labels: '{alertname="QuorateUnreachable", job="removed"}', value: 1 }
      - expr: *firing
        eval_time: 10d
        exp_samples: [{ labels: '{alertname="QuorateUnreachable", job="quorate"}', value: 1 }]
