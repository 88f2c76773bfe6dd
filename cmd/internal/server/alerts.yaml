# Alerts for Prometheus, which must scrape every server's --manage-listen under the job name motcua.
# The guide for an operator says what each means, and what to do.
groups:
  - name: motcua
    rules:
      - alert: MotcuaDown
        expr: up{job="motcua"} == 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} does not answer."}

      - alert: MotcuaNotReady
        expr: motcua_ready == 0 unless motcua_clock_held == 1
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} cannot use its database."}

      - alert: MotcuaClockHeld
        expr: motcua_clock_held == 1
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} doubts its clock, and accepts no command."}

      - alert: MotcuaDistrictsUnreachable
        expr: max by (job) (motcua_districts_unreachable) > 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "Districts that do not answer: {{ $value }}."}

      - alert: MotcuaWentBackInTime
        expr: time() - max by (job) (motcua_last_loss_timestamp_seconds > 0) < 86400
        labels: {severity: critical}
        annotations: {summary: "The database went back in time, and acknowledged work may be lost."}

      - alert: MotcuaPapersUnusable
        expr: motcua_papers_up == 0
        for: 3m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} cannot reach the papers."}

      - alert: MotcuaRequestsFail
        expr: |
          sum by (job, instance) (rate(motcua_http_request_duration_seconds_count{status=~"5.."}[5m]))
            / sum by (job, instance) (rate(motcua_http_request_duration_seconds_count[5m])) > 0.05
        for: 10m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} fails {{ $value | humanizePercentage }} of its requests."}

      - alert: MotcuaTimersLate
        expr: max by (job) (motcua_timer_lag_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A timer has waited for {{ $value | humanizeDuration }}."}

      - alert: MotcuaBackgroundFails
        expr: increase(motcua_background_failures_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "Background work keeps failing on {{ $labels.instance }}."}

      - alert: MotcuaReadersBehind
        expr: max by (job) (motcua_behind_entries) > 1000
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "Lists and child cases are {{ $value }} entries behind in a district."}

      - alert: MotcuaCommitsSlow
        expr: rate(motcua_commit_duration_seconds_sum[5m]) / rate(motcua_commit_duration_seconds_count[5m]) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "A commit takes {{ $value | humanizeDuration }} on {{ $labels.instance }}."}

      - alert: MotcuaPoolExhausted
        expr: rate(motcua_pool_wait_seconds_total[5m]) > 1
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Requests on {{ $labels.instance }} keep waiting for a connection."}

      - alert: MotcuaNoSynchronousStandby
        expr: |
          max by (job) (motcua_postgres_synchronous_standbys) == 0
            and max by (job) (max_over_time(motcua_postgres_standbys[1d])) > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "No standby is synchronous, so a failover would lose acknowledged work."}

      - alert: MotcuaWorkerAtFault
        expr: max by (job) (motcua_postgres_worker_faults) > 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "A worker of Citus does not answer, or has unsafe settings."}

      - alert: MotcuaVacuumBlocked
        expr: max by (job) (motcua_postgres_vacuum_blockers) > 0
        for: 30m
        labels: {severity: warning}
        annotations: {summary: "Something keeps PostgreSQL from removing dead rows."}

      - alert: MotcuaDiskFilling
        expr: motcua_disk_free_bytes / motcua_disk_size_bytes < 0.1
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "The disk of the {{ $labels.folder }} on {{ $labels.instance }} has {{ $value | humanizePercentage }} free."}

      - alert: MotcuaBackupOld
        expr: time() - motcua_backup_timestamp_seconds > 26 * 3600
        for: 2h
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has made no backup for more than a day."}

      - alert: MotcuaCalendarEnds
        expr: min by (job) (motcua_calendar_decided_until_timestamp_seconds) - time() < 30 * 86400
        for: 1h
        labels: {severity: warning}
        annotations: {summary: "The days off of a district are not decided for the next 30 days."}
