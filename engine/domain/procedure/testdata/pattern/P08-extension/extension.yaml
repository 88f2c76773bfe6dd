language: 1
procedure: extension
version: 1
title: Gia hạn từ 30 lên 45 ngày | Extension from 30 to 45 days
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  inspector: Cơ quan xác minh | Verifying office
  decider: Người giải quyết | Competent authority
timers:
  resolution: {title: Thời hạn giải quyết | Time limit to resolve, basis: [Mẫu], within: 30 days}
open: {title: Thụ lý | Accept, by: inspector, issues: receipt, to: verify}
states:
  verify:
    owner: inspector
    duty: Xác minh và giải quyết | Verify and resolve
    within: 30 days
    transitions:
      extend: {title: Gia hạn | Extend, by: decider, needs: [reason], at_most: 1, extends: {resolution: 15 days}, issues: notice}
      extend_in_time: {title: Gia hạn khi chưa quá hạn | Extend before the due date, by: decider, when: "!clocks.resolution.overdue", needs: [reason], at_most: 1, extends: {resolution: 15 days}, issues: notice}
      resolve: {title: Giải quyết | Resolve, issues: result, to: resolved}
  resolved: {title: Đã giải quyết | Resolved, outcome: done}
