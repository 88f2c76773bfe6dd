language: 1
procedure: copy
version: 1
title: Sao y trong ngày | A copy the same day
legal: {basis: [Mẫu]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: same day cut-off 15:00}
open: {title: Tiếp nhận | Receive, by: one_stop, issues: receipt, to: copy}
states:
  copy:
    owner: one_stop
    duty: Sao y | Copy
    within: 1 working day
    transitions:
      give: {title: Trả kết quả | Hand over, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
