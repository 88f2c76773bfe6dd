# A ward and a branch that may return a case once.
language: 1
procedure: policy
version: 1
title: Có giới hạn trả lại | With a loop policy
legal: {basis: [Luật Đất đai]}
roles: {ward: Phường | Ward, branch: Chi nhánh | Branch}
loop_policy: {at_most: 1, refuse: Đã trả lại một lần | Returned once already}
open: {title: Nhận | Receive, by: [ward], to: check}
states:
  check:
    owner: ward
    duty: Kiểm tra | Check
    within: 5 working days
    transitions:
      send: {title: Chuyển | Send, to: register}
  register:
    owner: branch
    duty: Đăng ký | Register
    within: 5 working days
    transitions:
      return: {title: Trả lại | Return, needs: [reason], sends_back: true, to: check}
      register: {title: Đăng ký | Register, to: done}
  done: {title: Xong | Done, outcome: done}
