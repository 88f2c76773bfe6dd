language: 1
procedure: petition
version: 1
title: Đơn gửi nhầm nơi | A petition sent to the wrong body
legal: {basis: [Mẫu]}
roles:
  reception: Tiếp công dân | Reception
  competent: Cơ quan có thẩm quyền | Competent body
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 30 days}
open: {title: Tiếp nhận | Receive, by: [reception, applicant], issues: receipt, to: sort}
states:
  sort:
    owner: reception
    duty: Phân loại, giải quyết | Sort, settle
    within: 3 working days
    forward_to: [competent]
    transitions:
      settle: {title: Giải quyết | Settle, by: [reception, competent], issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
