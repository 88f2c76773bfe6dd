language: 1
procedure: transfer
version: 1
title: Chuyển nhượng đất | Land transfer
legal: {basis: [Mẫu]}
roles:
  office: Văn phòng đất đai | Land office
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 8 working days, paused_in: [tax]}
open: {title: Tiếp nhận | Receive, by: office, issues: receipt, to: work}
states:
  work:
    owner: office
    duty: Thẩm định hồ sơ | Examine the case
    within: 8 working days
    transitions:
      to_tax: {title: Chuyển thuế | Send the tax form, at_most: 1, to: tax}
      register: {title: Đăng ký | Register, issues: result, to: done}
  tax:
    owner: office
    duty: Chờ nộp thuế | Wait for the tax to be paid
    waits_for: applicant
    within: Người nộp thuế nộp lúc nào cũng được | The applicant may pay at any time
    transitions:
      paid: {title: Đã nộp thuế | Paid, by: [applicant, office], to: work}
  done: {title: Xong | Done, outcome: done}
