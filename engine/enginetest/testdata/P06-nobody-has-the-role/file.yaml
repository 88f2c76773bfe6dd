language: 1
procedure: file
version: 1
title: Hồ sơ | A dossier
legal: {basis: [Mẫu]}
roles: {office: Phòng | Office}
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 10 working days}
open: {title: Nhận | Receive, by: office, to: work}
states:
  work:
    owner: office
    duty: Giải quyết | Settle
    within: 10 working days
    transitions:
      settle: {title: Xong | Settle, to: done}
  done: {title: Xong | Done, outcome: done}
