# Run with "promtool test rules alerts_test.yaml". Each alert must stay silent during a brief problem, and fire if it lasts.
rule_files: [alerts.yaml]
evaluation_interval: 10s
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="motcua",instance="a"}', values: 1x9 0x9}
    alert_rule_test:
      - {alertname: MotcuaDown, eval_time: 11m}
      - alertname: MotcuaDown
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: critical, job: motcua, instance: a}
            exp_annotations: {summary: "a does not answer."}

  - interval: 1m
    input_series:
      - {series: 'motcua_http_request_duration_seconds_count{job="motcua",instance="a",status="200"}', values: 0+90x60}
      - {series: 'motcua_http_request_duration_seconds_count{job="motcua",instance="a",status="503"}', values: 0+1x20 50+30x39}
    alert_rule_test:
      - {alertname: MotcuaRequestsFail, eval_time: 25m}
      - alertname: MotcuaRequestsFail
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: critical, job: motcua, instance: a}
            exp_annotations: {summary: "a fails 25% of its requests."}

  # Each server has its own alerts. A problem that ends within its grace period raises no alert.
  - interval: 10s
    input_series:
      - {series: 'motcua_seconds_left{job="motcua",instance="a",what="write_standby"}', values: 15-10x9}
      - {series: 'motcua_seconds_left{job="motcua",instance="b",what="write_lock"}', values: 20-10x9}
      - {series: 'motcua_seconds_left{job="motcua",instance="c",what="write_disk"}', values: _ _ -1-10x9}
      - {series: 'motcua_seconds_left{job="motcua",instance="a",what="write"}', values: 15 5 stale}
      - {series: 'motcua_seconds_left{job="motcua",instance="a",what="certificate"}', values: 10-10x9}
      - {series: 'motcua_seconds_left{job="motcua",instance="b",what="certificate"}', values: 86400-10x9}
    alert_rule_test:
      - {alertname: MotcuaMustAct, eval_time: 10s}
      - alertname: MotcuaMustAct
        eval_time: 30s
        exp_alerts:
          - exp_labels: {severity: critical, job: motcua, instance: a, what: write_standby}
            exp_annotations: {summary: "Somebody must act on write_standby. The log of a says why, and what to do."}
          - exp_labels: {severity: critical, job: motcua, instance: b, what: write_lock}
            exp_annotations: {summary: "Somebody must act on write_lock. The log of b says why, and what to do."}
          - exp_labels: {severity: critical, job: motcua, instance: c, what: write_disk}
            exp_annotations: {summary: "Somebody must act on write_disk. The log of c says why, and what to do."}
          - exp_labels: {severity: warning, job: motcua, instance: a, what: certificate}
            exp_annotations: {summary: "Somebody must act on certificate. The log of a says why, and what to do."}
