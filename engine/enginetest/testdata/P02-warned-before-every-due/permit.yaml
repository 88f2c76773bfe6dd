language: 1
procedure: permit
version: 1
title: Giấy phép | A permit
legal: {basis: [Mẫu]}
roles: {office: Phòng | Office}
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 5 working days, warn_at: [1 working day before, 1 working day after]}
open: {title: Nhận | Receive, by: office, to: work}
states:
  work:
    owner: office
    duty: Giải quyết | Settle
    within: 5 working days
    transitions:
      extend: {title: Gia hạn | Extend, needs: reason, extends: {legal: 5 working days}, issues: notice}
      settle: {title: Xong | Settle, to: done}
  done: {title: Xong | Done, outcome: done}
