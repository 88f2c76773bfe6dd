language: 1
procedure: two-clocks
version: 1
title: Hai thời hạn luật định | Two legal clocks
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  reception: Ban Tiếp công dân | Citizen reception office
  inspector: Cơ quan xác minh | Verifying office
timers:
  acceptance: {title: Thời hạn thụ lý | Time limit to accept, basis: [Mẫu], within: 10 days, stops: [verify]}
  resolution: {title: Thời hạn giải quyết | Time limit to resolve, basis: [Mẫu], within: 30 days, starts: [verify]}
open: {title: Tiếp nhận | Receive, by: reception, issues: receipt, to: classify}
states:
  classify:
    owner: reception
    duty: Phân loại đơn | Classify the complaint
    within: 10 days
    transitions:
      accept: {title: Thụ lý | Accept, issues: notice, to: verify}
  verify:
    owner: inspector
    duty: Xác minh và giải quyết | Verify and resolve
    within: 30 days
    transitions:
      resolve: {title: Giải quyết | Resolve, issues: result, to: resolved}
  resolved: {title: Đã giải quyết | Resolved, outcome: done}
