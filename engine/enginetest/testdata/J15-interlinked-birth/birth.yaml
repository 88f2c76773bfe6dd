language: 1
procedure: birth
version: 1
title: Đăng ký khai sinh | Birth
legal: {basis: [Mẫu]}
roles:
  civil: Hộ tịch | Civil status
open: {title: Nhận | Receive, by: parent, to: work}
states:
  work:
    owner: civil
    duty: Đăng ký khai sinh | Register the birth
    within: same day cut-off 15:00
    transitions:
      register: {title: Đăng ký | Register, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
