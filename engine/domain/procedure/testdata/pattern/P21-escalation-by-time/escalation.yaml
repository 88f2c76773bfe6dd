language: 1
procedure: escalation
version: 1
title: Quá hạn thì trình cấp trên | Escalation by time
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  specialist: Chuyên viên | Specialist
  head: Trưởng phòng | Head
open: {title: Tiếp nhận | Receive, by: specialist, issues: receipt, to: work}
states:
  work:
    owner: specialist
    duty: Giải quyết hồ sơ | Settle the case
    within: 2 working days
    transitions:
      settle: {title: Giải quyết | Settle, issues: result, to: done}
      escalate: {title: Chuyển cấp trên | Escalate, after: expiry, issues: notice, to: head_review}
  head_review:
    owner: head
    duty: Quyết định thay | Decide instead
    within: 1 working day
    transitions:
      settle: {issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
