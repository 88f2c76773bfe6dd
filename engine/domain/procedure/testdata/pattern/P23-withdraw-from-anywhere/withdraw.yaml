language: 1
procedure: withdraw
version: 1
title: Rút ở mọi bước | Withdraw from anywhere
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  checker: Chuyên viên | Officer
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 5 working days, stops: [collect]}
open: {title: Tiếp nhận | Receive, by: one_stop, issues: receipt, to: check}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, one_stop], except: [collect], to: withdrawn}
states:
  check:
    owner: checker
    duty: Kiểm tra | Check
    within: 3 working days
    transitions:
      pass: {title: Chuyển | Pass on, to: sign}
  sign:
    owner: checker
    duty: Ký | Sign
    within: 2 working days
    transitions:
      sign: {title: Ký | Sign, to: collect}
  collect:
    owner: one_stop
    duty: Trả kết quả | Hand over the result
    waits_for: applicant
    within: Người nộp đến nhận lúc nào cũng được | The applicant may come at any time
    transitions:
      give_result: {title: Trả kết quả | Hand over, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
