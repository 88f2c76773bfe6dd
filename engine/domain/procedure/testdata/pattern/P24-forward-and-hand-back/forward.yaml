language: 1
procedure: forward
version: 1
title: Chuyển và trả trong một bước | Forward and hand back
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  desk: Bàn xử lý | Desk
  expert: Chuyên gia | Expert
loop_policy: {at_most: 1, refuse: Đã trả một lần | Returned once already}
open: {title: Tiếp nhận | Receive, by: desk, issues: receipt, to: work}
states:
  work:
    owner: desk
    duty: Giải quyết hồ sơ | Settle the case
    within: 5 working days
    forward_to: [expert]
    transitions:
      submit: {title: Trình | Submit, to: review}
  review:
    owner: expert
    duty: Xem lại | Review
    within: 2 working days
    transitions:
      approve: {title: Đồng ý | Approve, issues: result, to: done}
      send_back: {title: Trả lại | Send back, needs: [reason], sends_back: true, to: work}
  done: {title: Xong | Done, outcome: done}
