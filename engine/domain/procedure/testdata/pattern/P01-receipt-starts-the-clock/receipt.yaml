language: 1
procedure: receipt
version: 1
title: Cấp giấy tiếp nhận | Receipt
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  checker: Chuyên viên | Officer
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 5 working days}
open: {title: Tiếp nhận | Receive, by: one_stop, issues: receipt, to: check}
states:
  check:
    owner: checker
    duty: Giải quyết hồ sơ | Settle the case
    within: 5 working days
    transitions:
      settle: {title: Giải quyết | Settle, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
