language: 1
procedure: step
version: 1
title: Bước liên thông | Interlinked step
legal: {basis: [Mẫu]}
roles:
  agency: Cơ quan | Agency
open: {title: Nhận | Receive, by: parent, to: work}
states:
  work:
    owner: agency
    duty: Giải quyết | Settle
    within: 2 working days
    transitions:
      settle: {title: Giải quyết | Settle, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
