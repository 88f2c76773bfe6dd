language: 1
procedure: suspension
version: 1
title: Tạm đình chỉ | Suspension
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  inspector: Cơ quan xác minh | Verifying office
  decider: Người giải quyết | Competent authority
timers:
  resolution: {title: Thời hạn giải quyết | Time limit to resolve, basis: [Mẫu], within: 30 days}
open: {title: Thụ lý | Accept, by: inspector, issues: receipt, to: verify}
everywhere:
  suspend: {title: Tạm đình chỉ | Suspend, by: decider, needs: [reason], suspends: 60 days, issues: notice}
states:
  verify:
    owner: inspector
    duty: Xác minh và giải quyết | Verify and resolve
    within: 30 days
    transitions:
      resolve: {title: Giải quyết | Resolve, issues: result, to: resolved}
  resolved: {title: Đã giải quyết | Resolved, outcome: done}
