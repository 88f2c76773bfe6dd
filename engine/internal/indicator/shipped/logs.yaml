# yaml-language-server: $schema=../../../procedures/indicators.schema.json
# Indicators for the event logs of other systems, which show who did what and when,
# but not why. `motcua eventlog analyse --findings` uses them.
language: 1
framework: logs
edition: "2026-12"
title: Dấu hiệu suy ra từ nhật ký của hệ thống khác | Signs inferred from logs of other systems
indicators:
  ping-pong:
    title: Chuyển qua chuyển lại | Passed back and forth
    detector: ping-pong
    with: {level: unit, returns: 7, worked: 1}
    says: "{returner} trả lại {sender} {count} lần | {returner} returned it to {sender} {count} times"
    severity: note
  cycle:
    title: Luân chuyển lòng vòng | Loop through several units
    detector: ping-pong
    with: {turns: 1}
    says: "Luân chuyển lòng vòng qua {sender} | Goes round between {sender}"
    severity: note
  hot-potato:
    title: Qua nhiều đơn vị trong thời gian ngắn | Through many units in a short time
    detector: passed-on
    with: {within: 1 working hour, units: 3}
    says: "{sender} lần lượt chuyển đi ngay | {sender} each passed it on at once"
    severity: note
  idle:
    title: Chưa có thao tác xử lý | No action recorded
    detector: idle
    with: {after: 80 working hours}
    says: "Chưa có thao tác xử lý trong {lost} ở {holder} | No action recorded for {lost} at {holder}"
    severity: note
