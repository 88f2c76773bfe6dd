language: 1
procedure: apology
version: 1
title: Xin lỗi và hẹn lại | Apology with a promised date
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
data:
  promised: {type: date, title: Ngày hẹn lại | Promised date}
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 5 working days}
open: {title: Tiếp nhận | Receive, by: one_stop, issues: receipt, to: work}
states:
  work:
    owner: one_stop
    duty: Giải quyết hồ sơ | Settle the case
    within: 5 working days
    transitions:
      apologise: {title: Xin lỗi và hẹn lại | Apologise, needs: [reason, promised], at_most: 1, issues: apology}
      settle: {title: Giải quyết | Settle, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
