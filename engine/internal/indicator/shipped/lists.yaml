# yaml-language-server: $schema=../../../procedures/indicators.schema.json
# Indicators for the daily lists of official systems. A list shows who held a dossier
# that morning, but no times, work or reasons. Several handovers in one day look like
# one, so a single return counts as soon as the dossier is sent out again.
language: 1
framework: lists
edition: "2026-12"
title: Dấu hiệu suy ra từ danh sách | Signs inferred from lists
indicators:
  ping-pong:
    title: Chuyển qua chuyển lại | Passed back and forth
    detector: rallies
    with: {level: unit, returns: 1, worked: 7}
    says: "{returner} với {sender} chuyển qua lại | {returner} and {sender} pass it back and forth"
    severity: warning
  ping-pong-officers:
    title: Hai người cùng đơn vị chuyển qua chuyển lại | Passed back and forth inside a unit
    detector: rallies
    with: {level: officer, returns: 1, worked: 7}
    says: "{returner} với {sender} chuyển qua lại | {returner} and {sender} pass it back and forth"
    severity: note
