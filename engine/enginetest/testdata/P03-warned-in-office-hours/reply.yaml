language: 1
procedure: reply
version: 1
title: Trả lời trong 72 giờ | An answer within 72 hours
legal: {basis: [Mẫu]}
roles: {office: Phòng | Office}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Mẫu], within: 72 hours, warn_at: [12 hours before, 12 hours after]}
open: {title: Nhận | Receive, by: office, to: work}
states:
  work:
    owner: office
    duty: Trả lời | Answer
    within: 20 working days
    transitions:
      answer: {title: Trả lời | Answer, to: done}
  done: {title: Xong | Done, outcome: done}
