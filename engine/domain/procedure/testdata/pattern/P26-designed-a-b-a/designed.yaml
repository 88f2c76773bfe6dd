language: 1
procedure: designed
version: 1
title: Vòng A-B-A có chủ đích | Designed A-B-A
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  a: Đơn vị A | Unit A
  b: Đơn vị B | Unit B
open: {title: Tiếp nhận | Receive, by: a, issues: receipt, to: draft}
states:
  draft:
    owner: a
    duty: Soạn | Draft
    within: 1 working day
    transitions:
      pass: {title: Chuyển kiểm tra | Pass on, to: check}
  check:
    owner: b
    duty: Kiểm tra | Check
    within: 1 working day
    transitions:
      checked: {title: Đã kiểm tra | Checked, to: finish}
  finish:
    owner: a
    duty: Hoàn thiện | Finish
    within: 1 working day
    transitions:
      finish: {title: Hoàn thiện | Finish, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
