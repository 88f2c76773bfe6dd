language: 1
procedure: question
version: 1
title: Việc xã tự quyết được | What the commune may decide itself
legal: {basis: [Mẫu]}
roles:
  commune: Uỷ ban nhân dân xã | Commune
  department: Sở | Department
documents:
  position: Ý kiến của xã | The commune's position
  reply: Văn bản trả lời | Answer
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 40 working days}
open: {title: Tiếp nhận | Receive, by: commune, issues: receipt, to: decide}
states:
  decide:
    owner: commune
    duty: Quyết định | Decide
    within: 40 working days
    forward_to: [department]
    transitions:
      decide: {title: Quyết định | Decide, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
