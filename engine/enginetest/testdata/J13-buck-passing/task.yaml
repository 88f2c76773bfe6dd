language: 1
procedure: task
version: 1
title: Nhiệm vụ được giao | Assigned task
legal: {basis: [Mẫu]}
roles:
  office: Văn phòng | Office
  assignee: Đơn vị được giao | Assigned unit
timers:
  task: {title: Thời hạn nhiệm vụ | Time limit of the task, basis: [Mẫu], within: 10 working days, starts: [receive]}
open: {title: Ghi nhận | Record, by: office, to: route}
states:
  route:
    owner: office
    duty: Giao việc cho một đơn vị | Assign the task
    within: 2 working hours
    transitions:
      place: {title: Giao | Assign, to: receive}
  receive:
    owner: assignee
    duty: Nhận hoặc trả lại | Take or return
    within: 2 working days
    transitions:
      take: {title: Nhận | Take, to: work}
      not_ours: {title: Không thuộc phạm vi | Not ours, needs: [reason], choose: [{when: count.not_ours < 2, sends_back: true, to: route}, {to: rule}]}
  work:
    owner: assignee
    duty: Làm và báo cáo | Do and report
    within: 5 working days
    transitions:
      report: {title: Báo cáo | Report, issues: result, to: done}
  rule:
    owner: office
    duty: Chỉ định đơn vị chủ trì bằng văn bản | Name the lead unit in writing
    within: 1 working day
    transitions:
      name_lead: {title: Chỉ định | Name the lead, needs: [reason], to: work}
  done: {title: Xong | Done, outcome: done}
