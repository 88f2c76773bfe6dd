language: 1
procedure: step
version: 1
title: Bước bốn giờ | A step of four hours
legal: {basis: [Mẫu]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 4 working hours}
open: {title: Tiếp nhận | Receive, by: [applicant, one_stop], issues: receipt, to: work}
states:
  work:
    owner: one_stop
    duty: Giải quyết hồ sơ | Settle the case
    within: 4 working hours
    transitions:
      settle: {title: Giải quyết | Settle, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
