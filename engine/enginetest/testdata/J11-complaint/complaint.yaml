language: 1
procedure: complaint
version: 1
title: Khiếu nại lần đầu | First complaint
legal: {basis: [Mẫu]}
roles:
  office: Cơ quan giải quyết | Deciding office
timers:
  resolution: {title: Thời hạn giải quyết | Time limit to resolve, basis: [Mẫu], within: 30 days}
open: {title: Thụ lý | Accept, by: office, issues: notice, to: verify}
states:
  verify:
    owner: office
    duty: Xác minh, giải quyết | Verify and resolve
    within: 30 days
    transitions:
      complex: {title: Gia hạn vụ việc phức tạp | Declare complex, when: "!clocks.resolution.overdue", needs: [reason], at_most: 1, extends: {resolution: 15 days, visit: 15 days}, issues: notice}
      resolve: {title: Giải quyết | Resolve, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
