# Limits so short that there is no day before them; a first step with nothing to add.
language: 1
procedure: copy
version: 1
title: Chứng thực bản sao | Certified copy
legal: {basis: [Nghị định 23/2015]}
roles: {desk: Một cửa | Desk, signer: Lãnh đạo | Signer}
documents: {record: Sổ | Record}
data: {promised: {type: date, title: Ngày hẹn lại | New date}}
timers:
  day: {title: Trong ngày | Same day, basis: [Nghị định 23/2015], within: same day cut-off 15:00}
  hours: {title: Theo giờ | In hours, basis: [Nghị định 23/2015], within: 3 working hours}
open: {title: Nhận | Receive, by: [desk], to: receive}
states:
  receive:
    owner: desk
    duty: Nhận | Receive
    within: 1 working hour
    transitions:
      accept: {title: Nhận | Accept, to: compare}
  compare:
    owner: desk
    duty: Đối chiếu | Compare
    within: 1 working hour
    transitions:
      apologise: {title: Xin lỗi | Apologise, needs: [reason, promised], issues: apology}
      submit: {title: Trình ký | Submit, needs: ["record?"], to: sign}
  sign:
    owner: signer
    duty: Ký | Sign
    within: 1 working hour
    transitions:
      sign: {title: Ký | Sign, to: done}
  done: {title: Xong | Done, outcome: done}
