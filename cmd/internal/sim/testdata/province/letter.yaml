language: 1
procedure: letter
version: $VERSION
title: Thư | Letter
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Luật], within: $DAYS working days}
open: {title: Nộp | File, by: desk, issues: receipt, to: work}
states:
  work:
    owner: desk
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, to: done}
  done: {title: Xong | Done, outcome: done}
