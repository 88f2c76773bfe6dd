language: 1
procedure: same-day
version: 1
title: Giải quyết trong ngày | Same day
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
timers:
  legal: {title: Thời hạn trong ngày | Same-day limit, basis: [Mẫu], within: same day cut-off 15:00}
open: {title: Tiếp nhận | Receive, by: one_stop, issues: receipt, to: compare}
states:
  compare:
    owner: one_stop
    duty: Đối chiếu và chứng thực | Compare and certify
    within: same day cut-off 15:00
    transitions:
      certify: {title: Chứng thực | Certify, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
