language: 1
procedure: frozen
version: 1
title: Quá hạn rồi tạm đình chỉ | Late before it was suspended
legal: {basis: [Mẫu]}
roles:
  desk: Bộ phận | Desk
timers:
  legal: {title: Thời hạn | Time limit, basis: [Mẫu], within: same day}
open: {title: Tiếp nhận | Receive, by: desk, to: work}
states:
  work:
    owner: desk
    duty: Giải quyết | Settle
    within: same day
    transitions:
      suspend: {title: Tạm đình chỉ | Suspend, needs: [reason], suspends: 30 days, issues: notice}
      settle: {title: Giải quyết | Settle, to: done}
  done: {title: Xong | Done, outcome: done}
