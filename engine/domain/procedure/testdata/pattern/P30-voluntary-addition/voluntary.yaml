language: 1
procedure: voluntary
version: 1
title: Tự nguyện bổ sung | Voluntary addition
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  checker: Chuyên viên | Officer
documents:
  receipt_of_payment: Biên lai nộp tiền | Receipt of payment
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 4 working days}
open: {title: Tiếp nhận | Receive, by: one_stop, issues: receipt, to: check}
everywhere:
  add: {title: Nộp thêm | Add a paper, by: applicant, needs: [receipt_of_payment]}
states:
  check:
    owner: checker
    duty: Kiểm tra | Check
    within: 2 working days
    transitions:
      pass: {title: Chuyển | Pass on, to: sign}
  sign:
    owner: one_stop
    duty: Ký | Sign
    within: 2 working days
    transitions:
      sign: {title: Ký | Sign, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
