language: 1
procedure: copy
version: 1
title: Cấp bản sao | Copy
legal: {basis: [Mẫu]}
roles:
  desk: Một cửa | One-stop desk
timers:
  legal: {title: Thời hạn | Time limit, basis: [Mẫu], within: 5 working days}
open: {title: Tiếp nhận | Receive, by: [desk], issues: receipt, to: work}
states:
  work:
    owner: desk
    duty: Cấp bản sao | Issue the copy
    within: 3 working days
    transitions:
      issue: {title: Cấp | Issue, issues: result, to: done}
  done: {title: Đã cấp | Issued, outcome: done}
