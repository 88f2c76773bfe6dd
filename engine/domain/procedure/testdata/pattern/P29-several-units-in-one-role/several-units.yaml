language: 1
procedure: several-units
version: 1
title: Nhiều đơn vị cùng vai trò | Several units in one role
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  office: Văn phòng | Office
  assignee: Đơn vị được giao | Assigned unit
open: {title: Ghi nhận | Record, by: office, to: place}
states:
  place:
    owner: office
    duty: Giao việc | Assign the work
    within: 1 working day
    transitions:
      place: {title: Giao | Assign, to: receive}
  receive:
    owner: assignee
    duty: Nhận và làm | Take and do
    within: 5 working days
    transitions:
      not_now: {title: Xin hoãn | Put off, needs: [reason], at_most: 1, to: later}
      report: {title: Báo cáo | Report, to: done}
  later:
    owner: office
    duty: Theo dõi và giao lại | Watch and give back
    within: 2 working days
    transitions:
      again: {title: Giao lại | Give back, to: receive}
  done: {title: Xong | Done, outcome: done}
