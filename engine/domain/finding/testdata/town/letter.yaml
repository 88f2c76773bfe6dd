# A letter of confirmation: easy, and due in three days.
language: 1
procedure: letter
version: 1
title: Giấy xác nhận | Letter of confirmation
legal: {basis: [Quy chế]}
roles: {desk: Một cửa | Desk, expert: Chuyên viên | Expert}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Quy chế], within: 3 working days}
open: {title: Nộp | Apply, by: [applicant, desk], to: write}
states:
  write:
    owner: expert
    duty: Viết giấy xác nhận | Write it
    within: 3 working days
    transitions:
      issue: {title: Cấp | Issue, to: done}
  done: {title: Đã cấp | Issued, outcome: done}
