language: 1
procedure: file
version: 1
title: Hồ sơ trình ký | A dossier to be signed
legal: {basis: [Mẫu]}
roles:
  specialist: Chuyên viên | Specialist
  leader: Lãnh đạo | Leader
documents:
  draft: Dự thảo | Draft
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 15 working days}
open: {title: Tiếp nhận | Receive, by: specialist, issues: receipt, to: draft}
states:
  draft:
    owner: specialist
    duty: Dự thảo | Draft
    within: 5 working days
    transitions:
      submit: {title: Trình ký | Submit for signature, needs: [draft], to: sign}
  sign:
    owner: leader
    duty: Ký hoặc trả lại | Sign or send back
    within: 2 working days
    transitions:
      send_back: {title: Trả lại để sửa | Send back, needs: [reason], sends_back: true, to: draft}
      sign: {title: Ký | Sign, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
