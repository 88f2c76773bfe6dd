language: 1
calendar: plain
edition: "1"
title: Không có ngày lễ | No holidays
offset: "+07:00"
from: "2026-01-01"
to: "2028-12-31"
sessions:
  - {days: mon-fri, hours: ["08:00-17:00"]}
source: [Quy ước]
