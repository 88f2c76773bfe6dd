language: 1
procedure: task
version: 1
title: Việc ngắn | A short task
legal: {basis: [Mẫu]}
roles: {desk: Một cửa | One-stop desk}
open: {title: Nhận | Receive, by: desk, to: work}
states:
  work:
    owner: desk
    duty: Giải quyết | Settle
    within: 8 working hours
    transitions:
      settle: {title: Xong | Settle, to: done}
  done: {title: Xong | Done, outcome: done}
