language: 1
procedure: food
version: 1
title: An toàn thực phẩm | Food safety
legal: {basis: [Mẫu]}
roles:
  office: Chuyên viên | Specialist
  leader: Lãnh đạo | Leader
data:
  promised: {type: date, title: Ngày hẹn lại | Promised date}
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 20 working days}
open: {title: Tiếp nhận | Receive, by: office, issues: receipt, to: examine}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, office], to: withdrawn}
states:
  examine:
    owner: office
    duty: Thẩm định | Examine
    within: 12 working days
    transitions:
      submit: {title: Trình ký | Submit, to: sign}
  sign:
    owner: leader
    duty: Ký | Sign
    within: 8 working days
    transitions:
      apologise: {title: Xin lỗi và hẹn lại | Apologise, by: [leader, office], needs: [reason, promised], at_most: 1, issues: apology}
      sign: {title: Ký | Sign, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
