language: 1
procedure: pending
version: 1
title: Chờ người nộp | Pending
legal: {basis: [Mẫu]}
roles:
  desk: Bộ phận | Desk
timers:
  legal: {title: Thời hạn | Time limit, basis: [Mẫu], within: 2 working days, paused_in: [pending]}
open: {title: Tiếp nhận | Receive, by: desk, to: work}
states:
  work:
    owner: desk
    duty: Giải quyết | Settle
    within: 2 working days
    transitions:
      ask: {title: Hỏi | Ask, at_most: 1, to: pending}
      settle: {title: Giải quyết | Settle, to: done}
  pending:
    owner: desk
    duty: Chờ trả lời | Wait for the answer
    waits_for: applicant
    within: Người nộp trả lời lúc nào cũng được | The applicant may answer at any time
    transitions:
      answered: {title: Đã trả lời | Answered, by: [applicant, desk], to: work}
  done: {title: Xong | Done, outcome: done}
