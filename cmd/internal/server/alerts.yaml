# Alerting rules for Prometheus. Scrape every server's --manage-listen address every 15 seconds, with the job name motcua.
# The documentation (reference/alerts.md) lists the values of the label "what".
groups:
  - name: motcua
    interval: 10s
    rules:
      - alert: MotcuaDown
        expr: up{job="motcua"} == 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} does not answer."}

      # This alert needs no "for" delay, because the gauge already includes a grace period for temporary problems.
      - alert: MotcuaMustAct
        expr: motcua_seconds_left < 0
        labels:
          severity: '{{ if match "^(write.*|database|district|worker|attachments|clock|damage|loss|approval)$" $labels.what }}critical{{ else }}warning{{ end }}'
        annotations: {summary: "Somebody must act on {{ $labels.what }}. The log of {{ $labels.instance }} says why, and what to do."}

      - alert: MotcuaRequestsFail
        expr: |
          sum by (job, instance) (rate(motcua_http_request_duration_seconds_count{status=~"5.."}[5m]))
            / sum by (job, instance) (rate(motcua_http_request_duration_seconds_count[5m])) > 0.05
        for: 10m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} fails {{ $value | humanizePercentage }} of its requests."}
