language: 1
procedure: visits
version: 1
title: Bốn lượt | Four visits
legal: {basis: [Mẫu]}
roles:
  a: Đơn vị A | Unit A
  b: Đơn vị B | Unit B
open: {title: Tiếp nhận | Receive, by: a, to: draft}
states:
  draft:
    owner: a
    duty: Soạn | Draft
    within: 4 working hours
    warn_at: [50%]
    transitions:
      submit: {title: Trình | Submit, to: check}
  check:
    owner: b
    duty: Kiểm tra | Check
    within: 4 working hours
    warn_at: [50%]
    transitions:
      send_back: {title: Trả lại | Send back, needs: [reason], sends_back: true, at_most: 2, to: draft}
      approve: {title: Đồng ý | Approve, to: done}
  done: {title: Xong | Done, outcome: done}
