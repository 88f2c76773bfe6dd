language: 1
procedure: reopen
version: 1
title: Mở lại | Reopening
legal: {basis: [Mẫu]}
roles:
  desk: Bộ phận | Desk
timers:
  legal: {title: Thời hạn | Time limit, basis: [Mẫu], within: 3 working days}
open: {title: Tiếp nhận | Receive, by: desk, to: work}
states:
  work:
    owner: desk
    duty: Giải quyết | Settle
    within: 3 working days
    transitions:
      settle: {title: Giải quyết | Settle, to: done}
  done: {title: Xong | Done, outcome: done}
