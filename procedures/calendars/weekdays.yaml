# Monday to Friday, with no holidays. Use this calendar for tests, and for event logs from other systems.
language: 1
calendar: weekdays
edition: "1"
title: Thứ Hai đến thứ Sáu, không có ngày lễ | Monday to Friday, no holidays
offset: "+07:00"
from: "1970-01-01"
to: "2100-12-31"
sessions:
  - {days: mon-fri, hours: ["08:00-12:00", "13:00-17:00"]}
source:
  - Quy ước của motcua cho nhật ký nước ngoài
