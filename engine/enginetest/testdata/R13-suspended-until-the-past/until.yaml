language: 1
procedure: until
version: 1
title: Tạm đình chỉ đến ngày | Suspended until a date
legal: {basis: [Mẫu]}
roles:
  desk: Bộ phận | Desk
data:
  until: {type: instant, title: Đến khi | Until}
open: {title: Tiếp nhận | Receive, by: desk, to: work}
states:
  work:
    owner: desk
    duty: Giải quyết | Settle
    within: 3 working days
    transitions:
      suspend: {title: Tạm đình chỉ | Suspend, needs: [reason, until], suspends: until until, issues: notice}
      settle: {title: Giải quyết | Settle, to: done}
  done: {title: Xong | Done, outcome: done}
