language: 1
procedure: file
version: 1
title: Hồ sơ | A dossier
legal: {basis: [Mẫu]}
roles: {office: Phòng | Office}
open: {title: Nhận | Receive, by: office, to: work}
states:
  work:
    owner: office
    duty: Giải quyết | Settle
    within: 10 working days
    transitions:
      settle: {title: Xong | Settle, to: done}
  done: {title: Xong | Done, outcome: done}
