language: 1
framework: sample
edition: "1"
title: Bộ chỉ số mẫu | Sample framework
manifestations:
  W13: {title: Ngâm hồ sơ | Shelves cases, measured: fully}
  W24: {title: Cào bằng | All treated alike, measured: never}
indicators:
  idle:
    title: Nằm im | Lying still
    detector: idle
    with: {after: soon}
    says: "{holder} giữ hồ sơ từ {from} | {holder} has had the case since {from}"
    severity: warning
    measures: [W13]
  on-time:
    title: Đúng hạn | On time
    reading: on-time
    with: {among: settled}
    says: Trên số đã giải quyết | Of those settled
