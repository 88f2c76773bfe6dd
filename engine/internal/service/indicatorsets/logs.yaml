# yaml-language-server: $schema=../../../../procedures/indicators.schema.json
# Indicators for the event logs of other systems, which show who did what and when,
# but not why. `motcua eventlog analyse --findings` uses them.
language: 1
framework: logs
edition: "2026-12"
title: Dấu hiệu suy ra từ nhật ký của hệ thống khác | Signs inferred from logs of other systems
indicators:
  ping-pong:
    title: Chuyển qua chuyển lại | Passed back and forth
    detector: rallies
    with: {level: unit, returns: 7, worked: 1}
    says: "{returner} trả lại {sender} {count} lần | {returner} returned it to {sender} {count} times"
    severity: note
  idle:
    title: Chưa có thao tác xử lý | No action recorded
    detector: idle
    with: {after: 80 working hours}
    says: "Chưa có thao tác xử lý trong {lost} ở {holder} | No action recorded for {lost} at {holder}"
    severity: note
