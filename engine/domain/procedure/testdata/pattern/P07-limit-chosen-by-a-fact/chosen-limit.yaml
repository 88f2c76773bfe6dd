language: 1
procedure: chosen-limit
version: 1
title: Thời hạn theo vùng | Limit chosen by a fact
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  reception: Ban Tiếp công dân | Citizen reception office
data:
  remote_area: {type: boolean, title: Vùng sâu vùng xa | Remote area}
timers:
  resolution:
    title: Thời hạn giải quyết | Time limit to resolve
    basis: [Mẫu]
    within: [{when: data.remote_area, within: 45 days}, 30 days]
open: {title: Tiếp nhận | Receive, by: reception, needs: [remote_area], issues: receipt, to: verify}
states:
  verify:
    owner: reception
    duty: Xác minh và giải quyết | Verify and resolve
    within: 30 days
    transitions:
      correct: {title: Sửa địa bàn | Correct the area, needs: [remote_area]}
      resolve: {title: Giải quyết | Resolve, issues: result, to: resolved}
  resolved: {title: Đã giải quyết | Resolved, outcome: done}
