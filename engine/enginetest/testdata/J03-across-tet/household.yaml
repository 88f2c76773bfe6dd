language: 1
procedure: household
version: 1
title: Hộ kinh doanh | Household business
legal: {basis: [Mẫu]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  specialist: Chuyên viên | Specialist
  leader: Lãnh đạo | Leader
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 3 working days}
open: {title: Tiếp nhận | Receive, by: [applicant, one_stop], issues: receipt, to: check}
states:
  check:
    owner: one_stop
    duty: Kiểm tra, chuyển xử lý | Check and pass on
    within: 1 working hour
    transitions:
      pass: {title: Chuyển chuyên viên | Pass to the specialist, to: examine}
  examine:
    owner: specialist
    duty: Thẩm định hồ sơ | Examine the case
    within: 23 working hours
    transitions:
      submit: {title: Trình ký | Submit, to: sign}
  sign:
    owner: leader
    duty: Ký kết quả | Sign the result
    within: 3 working hours
    transitions:
      sign: {title: Ký | Sign, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
