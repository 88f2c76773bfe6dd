language: 1
procedure: personal
version: 1
title: Dữ liệu cá nhân xoá được | Erased personal value
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
data:
  requester: {type: string, personal: true, title: Họ tên người yêu cầu | Name of requester}
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 2 working days}
open: {title: Tiếp nhận | Receive, by: one_stop, needs: [requester], issues: receipt, to: work}
states:
  work:
    owner: one_stop
    duty: Giải quyết hồ sơ | Settle the case
    within: 2 working days
    transitions:
      settle: {title: Giải quyết | Settle, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
