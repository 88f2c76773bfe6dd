# promtool test rules alerts_test.yaml. Each alert is silent while all is well or the trouble is brief, and then fires.
rule_files: [alerts.yaml]
evaluation_interval: 1m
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
      - {series: 'motcua_ready{job="motcua",instance="a"}', values: 1x9 0x9}
      - {series: 'motcua_clock_held{job="motcua",instance="a"}', values: 0x19}
    alert_rule_test:
      - {alertname: MotcuaNotReady, eval_time: 11m}
      - alertname: MotcuaNotReady
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: critical, job: motcua, instance: a}
            exp_annotations: {summary: "a cannot use its database."}

  - interval: 1m
    input_series:
      - {series: 'motcua_ready{job="motcua",instance="a"}', values: 1x9 0x9}
      - {series: 'motcua_clock_held{job="motcua",instance="a"}', values: 0x9 1x9}
    alert_rule_test:
      - {alertname: MotcuaClockHeld, eval_time: 9m}
      - alertname: MotcuaClockHeld
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: motcua, instance: a}
            exp_annotations: {summary: "a doubts its clock, and accepts no command."}
      - {alertname: MotcuaNotReady, eval_time: 19m}

  - interval: 1m
    input_series:
      - {series: 'motcua_districts_unreachable{job="motcua",instance="a"}', values: 0x9 40x9}
    alert_rule_test:
      - {alertname: MotcuaDistrictsUnreachable, eval_time: 11m}
      - alertname: MotcuaDistrictsUnreachable
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: critical, job: motcua}
            exp_annotations: {summary: "Districts that do not answer: 40."}

  - interval: 1m
    input_series:
      - {series: 'motcua_last_loss_timestamp_seconds{job="motcua",instance="a"}', values: 0x9 600x1500}
    alert_rule_test:
      - {alertname: MotcuaWentBackInTime, eval_time: 9m}
      - alertname: MotcuaWentBackInTime
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: motcua}
            exp_annotations: {summary: "The database went back in time, and acknowledged work may be lost."}
      - {alertname: MotcuaWentBackInTime, eval_time: 24h10m}

  - interval: 1m
    input_series:
      - {series: 'motcua_papers_up{job="motcua",instance="a"}', values: 1x9 0x9}
    alert_rule_test:
      - {alertname: MotcuaPapersUnusable, eval_time: 12m}
      - alertname: MotcuaPapersUnusable
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: critical, job: motcua, instance: a}
            exp_annotations: {summary: "a cannot reach the papers."}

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

  - interval: 1m
    input_series:
      - {series: 'motcua_timer_lag_seconds{job="motcua",instance="a"}', values: 0+60x20}
    alert_rule_test:
      - {alertname: MotcuaTimersLate, eval_time: 10m}
      - alertname: MotcuaTimersLate
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, job: motcua}
            exp_annotations: {summary: "A timer has waited for 11m 0s."}

  - interval: 1m
    input_series:
      - {series: 'motcua_background_failures_total{job="motcua",instance="a"}', values: 0 3x19 4+1x30}
    alert_rule_test:
      - {alertname: MotcuaBackgroundFails, eval_time: 30m}
      - alertname: MotcuaBackgroundFails
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: motcua, instance: a}
            exp_annotations: {summary: "Background work keeps failing on a."}
      - {alertname: MotcuaBackgroundFails, eval_time: 17m}

  - interval: 1m
    input_series:
      - {series: 'motcua_behind_entries{job="motcua",instance="a"}', values: 900x19 2000x20}
    alert_rule_test:
      - {alertname: MotcuaReadersBehind, eval_time: 34m}
      - alertname: MotcuaReadersBehind
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: motcua}
            exp_annotations: {summary: "Lists and child cases are 2000 entries behind in a district."}

  - interval: 1m
    input_series:
      - {series: 'motcua_commit_duration_seconds_count{job="motcua",instance="a"}', values: 0+10x60}
      - {series: 'motcua_commit_duration_seconds_sum{job="motcua",instance="a"}', values: 0+1x20 40+20x39}
    alert_rule_test:
      - {alertname: MotcuaCommitsSlow, eval_time: 25m}
      - alertname: MotcuaCommitsSlow
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: warning, job: motcua, instance: a}
            exp_annotations: {summary: "A commit takes 2s on a."}

  - interval: 1m
    input_series:
      - {series: 'motcua_pool_wait_seconds_total{job="motcua",instance="a"}', values: 0+10x20 500+300x39}
    alert_rule_test:
      - {alertname: MotcuaPoolExhausted, eval_time: 25m}
      - alertname: MotcuaPoolExhausted
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: warning, job: motcua, instance: a}
            exp_annotations: {summary: "Requests on a keep waiting for a connection."}

  - interval: 1m
    input_series:
      - {series: 'motcua_postgres_standbys{job="motcua",instance="a"}', values: 0x9 1x9 0x19}
      - {series: 'motcua_postgres_synchronous_standbys{job="motcua",instance="a"}', values: 0x9 1x9 0x19}
    alert_rule_test:
      - {alertname: MotcuaNoSynchronousStandby, eval_time: 24m}
      - alertname: MotcuaNoSynchronousStandby
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: motcua}
            exp_annotations: {summary: "No standby is synchronous, so a failover would lose acknowledged work."}
      - {alertname: MotcuaNoSynchronousStandby, eval_time: 9m}

  - interval: 1m
    input_series:
      - {series: 'motcua_postgres_worker_faults{job="motcua",instance="a"}', values: 0x9 1x10}
    alert_rule_test:
      - {alertname: MotcuaWorkerAtFault, eval_time: 11m}
      - alertname: MotcuaWorkerAtFault
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: critical, job: motcua}
            exp_annotations: {summary: "A worker of Citus does not answer, or has unsafe settings."}

  - interval: 1m
    input_series:
      - {series: 'motcua_postgres_vacuum_blockers{job="motcua",instance="a"}', values: 0x39 1x40}
    alert_rule_test:
      - {alertname: MotcuaVacuumBlocked, eval_time: 69m}
      - alertname: MotcuaVacuumBlocked
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: warning, job: motcua}
            exp_annotations: {summary: "Something keeps PostgreSQL from removing dead rows."}

  - interval: 1m
    input_series:
      - {series: 'motcua_disk_size_bytes{job="motcua",instance="a",folder="papers"}', values: 100x40}
      - {series: 'motcua_disk_free_bytes{job="motcua",instance="a",folder="papers"}', values: 11x19 5x20}
    alert_rule_test:
      - {alertname: MotcuaDiskFilling, eval_time: 29m}
      - alertname: MotcuaDiskFilling
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: motcua, instance: a, folder: papers}
            exp_annotations: {summary: "The disk of the papers on a has 5% free."}

  - interval: 1m
    input_series:
      - {series: 'motcua_backup_timestamp_seconds{job="motcua",instance="a"}', values: 0x1800}
    alert_rule_test:
      - {alertname: MotcuaBackupOld, eval_time: 27h}
      - alertname: MotcuaBackupOld
        eval_time: 29h
        exp_alerts:
          - exp_labels: {severity: warning, job: motcua, instance: a}
            exp_annotations: {summary: "a has made no backup for more than a day."}

  - interval: 1m
    input_series:
      - {series: 'motcua_calendar_decided_until_timestamp_seconds{job="motcua",instance="a"}', values: 2599200x300}
    alert_rule_test:
      - {alertname: MotcuaCalendarEnds, eval_time: 2h59m}
      - alertname: MotcuaCalendarEnds
        eval_time: 4h
        exp_alerts:
          - exp_labels: {severity: warning, job: motcua}
            exp_annotations: {summary: "The days off of a district are not decided for the next 30 days."}
