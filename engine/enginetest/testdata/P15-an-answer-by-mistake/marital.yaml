language: 1
procedure: marital
version: 1
title: Xác nhận tình trạng hôn nhân | Marital-status certificate
legal: {basis: [Mẫu]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  other_commune: Xã khác | Another commune
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 3 working days, paused_in: [ask]}
open: {title: Tiếp nhận | Receive, by: one_stop, issues: receipt, to: work}
everywhere:
  withdraw: {title: Rút | Withdraw, by: [one_stop], to: withdrawn}
states:
  work:
    owner: one_stop
    duty: Kiểm tra và cấp giấy | Check and issue
    within: 3 working days
    transitions:
      write: {title: Gửi xác minh | Ask the other commune, at_most: 1, to: ask}
      issue: {title: Cấp giấy | Issue, issues: result, to: done}
  ask:
    owner: one_stop
    duty: Chờ xã khác trả lời | Wait for the other commune
    waits_for: child
    within: 5 working days
    opens:
      b: {procedure: inquiry, at: other_commune}
    transitions:
      back: {title: Hết chờ | Back, after: all children, to: work}
  done: {title: Xong | Done, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
