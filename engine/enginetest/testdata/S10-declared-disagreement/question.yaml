language: 1
procedure: question
version: 1
title: Hai cơ quan khác ý kiến | Two bodies disagree
legal: {basis: [Mẫu]}
roles:
  lead: Cơ quan chủ trì | Lead
  chair: Chủ tịch | Chairperson
documents:
  positions: Ý kiến của cả hai bên và đề xuất | Both positions and a proposal
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 20 working days}
open: {title: Tiếp nhận | Receive, by: lead, issues: receipt, to: settle}
states:
  settle:
    owner: lead
    duty: Giải quyết | Settle
    within: 15 working days
    transitions:
      submit: {title: Trình chủ tịch quyết | Put to the chairperson, needs: [positions], at_most: 1, to: decide}
      settle: {title: Giải quyết xong | Settled, issues: result, to: done}
  decide:
    owner: chair
    duty: Quyết định | Decide
    within: 3 working days
    transitions:
      decide: {title: Quyết định | Decide, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
