language: 1
procedure: after-cut-off
version: 1
title: Nhận sau giờ cắt | Received after the cut-off
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 3 working days cut-off 15:00}
open: {title: Tiếp nhận | Receive, by: [applicant, one_stop], issues: receipt, to: work}
states:
  work:
    owner: one_stop
    duty: Giải quyết hồ sơ | Settle the case
    within: 3 working days cut-off 15:00
    transitions:
      settle: {title: Giải quyết | Settle, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
