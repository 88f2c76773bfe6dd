language: 1
procedure: request
version: 1
title: Yêu cầu của chủ thể dữ liệu | Data-subject request
legal: {basis: [Mẫu]}
roles:
  office: Bộ phận bảo vệ dữ liệu | Data-protection desk
timers:
  reply: {title: Thời hạn trả lời | Time limit to reply, basis: [Mẫu], within: 2 working days, stops: [execute]}
  execution: {title: Thời hạn thực hiện | Time limit to execute, basis: [Mẫu], within: 15 days}
open: {title: Nhận yêu cầu | Receive, by: [applicant, office], issues: receipt, to: consider}
states:
  consider:
    owner: office
    duty: Trả lời | Reply
    within: 2 working days
    transitions:
      reply: {title: Trả lời | Reply, issues: notice, to: execute}
  execute:
    owner: office
    duty: Thực hiện | Execute
    within: 12 days
    transitions:
      extend: {title: Gia hạn | Extend, needs: [reason], at_most: 1, extends: {execution: 15 days}, issues: notice}
      stop_using: {title: Ngừng xử lý dữ liệu | Stop processing, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
