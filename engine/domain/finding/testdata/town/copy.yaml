# A certified copy: the desk receives it and makes it within the day, if it came before 15:00.
language: 1
procedure: copy
version: 1
title: Bản sao chứng thực | Certified copy
legal: {basis: [Quy chế]}
roles: {desk: Một cửa | Desk, expert: Chuyên viên | Expert}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Quy chế], within: same day cut-off 15:00}
open: {title: Tiếp nhận | Receive, by: desk, to: compare}
everywhere:
  withdraw: {title: Rút | Withdraw, by: [applicant, desk], to: withdrawn}
  void: {title: Huỷ vì nhập nhầm | Void as entered by mistake, by: [desk, expert], needs: [reason], to: voided}
  call_off: {title: Thôi | Call off, by: desk, needs: [reason], issues: notice, to: voided}
states:
  compare:
    owner: expert
    duty: Đối chiếu | Compare
    within: 4 working hours
    transitions:
      certify: {title: Chứng thực | Certify, to: done}
  done: {title: Đã chứng thực | Certified, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
  voided: {title: Đã huỷ | Voided, outcome: cancelled}
