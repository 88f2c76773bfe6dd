language: 1
procedure: copy
version: 1
title: Chứng thực bản sao | Certified copy
legal: {basis: [Mẫu]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: same day cut-off 15:00}
open: {title: Tiếp nhận | Receive, by: [applicant, one_stop], issues: receipt, to: work}
states:
  work:
    owner: one_stop
    duty: Giải quyết hồ sơ | Settle the case
    within: same day cut-off 15:00
    transitions:
      settle: {title: Giải quyết | Settle, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
