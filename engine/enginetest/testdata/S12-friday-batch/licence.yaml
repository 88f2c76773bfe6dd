language: 1
procedure: licence
version: 1
title: Giấy phép ký theo đợt | Licences signed in batches
legal: {basis: [Mẫu]}
roles:
  specialist: Chuyên viên | Specialist
  leader: Lãnh đạo | Leader
documents:
  draft: Dự thảo | Draft
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 6 working days}
open: {title: Tiếp nhận | Receive, by: specialist, issues: receipt, to: draft}
states:
  draft:
    owner: specialist
    duty: Dự thảo | Draft
    within: 4 working days
    transitions:
      submit: {title: Trình ký | Submit for signature, needs: [draft], to: sign}
  sign:
    owner: leader
    duty: Ký | Sign
    within: 2 working days
    transitions:
      sign: {title: Ký | Sign, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
