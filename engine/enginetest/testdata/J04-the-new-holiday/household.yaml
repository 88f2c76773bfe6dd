language: 1
procedure: household
version: 1
title: Hộ kinh doanh | Household business
legal: {basis: [Mẫu]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 3 working days}
open: {title: Tiếp nhận | Receive, by: [applicant, one_stop], issues: receipt, to: work}
states:
  work:
    owner: one_stop
    duty: Giải quyết hồ sơ | Settle the case
    within: 3 working days
    transitions:
      settle: {title: Giải quyết | Settle, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
