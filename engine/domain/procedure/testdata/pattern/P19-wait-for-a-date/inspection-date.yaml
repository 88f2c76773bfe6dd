language: 1
procedure: inspection-date
version: 1
title: Chờ ngày kiểm tra | Wait for a date, moved once
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  inspector: Đoàn kiểm tra | Inspectors
data:
  inspect_on: {type: date, title: Ngày kiểm tra | Date of inspection}
open: {title: Hẹn ngày kiểm tra | Fix the date, by: inspector, needs: [inspect_on], issues: receipt, to: await_date}
states:
  await_date:
    owner: inspector
    duty: Kiểm tra đúng ngày hẹn | Inspect on the date
    waits_for: date
    within: until inspect_on
    transitions:
      move_date: {title: Dời ngày | Move the date, needs: [reason, inspect_on], at_most: 1, issues: notice}
      inspected: {title: Đã kiểm tra | Inspected, to: done}
      missed: {title: Lỡ hẹn | Missed, after: expiry, to: missed}
  done: {title: Xong | Done, outcome: done}
  missed: {title: Lỡ hẹn | Missed, outcome: lapsed}
