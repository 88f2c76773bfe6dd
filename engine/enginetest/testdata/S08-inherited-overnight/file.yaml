language: 1
procedure: file
version: 1
title: Hồ sơ trình ký | A dossier to be signed
legal: {basis: [Mẫu]}
roles:
  specialist: Chuyên viên | Specialist
  leader: Lãnh đạo | Leader
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 15 working days}
open: {title: Tiếp nhận | Receive, by: specialist, issues: receipt, to: examine}
states:
  examine:
    owner: specialist
    duty: Thẩm định | Examine
    within: 10 working days
    transitions:
      submit: {title: Trình ký | Submit for signature, to: sign}
  sign:
    owner: leader
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
