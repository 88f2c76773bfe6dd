language: 1
procedure: file
version: 1
title: Hồ sơ | A dossier
legal: {basis: [Mẫu]}
roles:
  desk: Một cửa | Desk
  chair: Lãnh đạo | Leader
open: {title: Nhận | Receive, by: desk, to: check}
states:
  check:
    owner: desk
    duty: Kiểm tra | Check
    within: 2 working days
    transitions:
      submit: {title: Trình ký | Submit, to: sign}
  sign:
    owner: chair
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, not_by: [submit], to: done}
  done: {title: Xong | Done, outcome: done}
