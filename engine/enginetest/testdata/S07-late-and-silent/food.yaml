language: 1
procedure: food
version: 1
title: Hồ sơ hai mươi ngày | Twenty days
legal: {basis: [Mẫu]}
roles:
  office: Chuyên viên | Specialist
data:
  promised: {type: date, title: Ngày hẹn lại | Promised date}
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 20 working days}
open: {title: Tiếp nhận | Receive, by: office, issues: receipt, to: examine}
states:
  examine:
    owner: office
    duty: Thẩm định | Examine
    within: 20 working days
    transitions:
      apologise: {title: Xin lỗi và hẹn lại | Apologise, needs: [reason, promised], at_most: 1, issues: apology}
      finish: {title: Xong | Finish, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
