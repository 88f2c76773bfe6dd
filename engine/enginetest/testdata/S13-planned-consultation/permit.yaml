language: 1
procedure: permit
version: 1
title: Giấy phép có lấy ý kiến | A permit with consultation
legal: {basis: [Mẫu]}
roles:
  lead: Cơ quan chủ trì | Lead
  police: Công an | Police
  health: Y tế | Health
  traffic: Giao thông | Traffic
documents:
  question: Văn bản lấy ý kiến | Letter with the question
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 20 working days}
open: {title: Tiếp nhận | Receive, by: lead, needs: [question], issues: receipt, to: consult}
states:
  consult:
    owner: lead
    duty: Theo dõi ý kiến | Follow up the opinions
    waits_for: child
    within: 15 working days
    opens:
      police: {procedure: opinion, at: police, with: {question: question}}
      health: {procedure: opinion, at: health, with: {question: question}}
      traffic: {procedure: opinion, at: traffic, with: {question: question}}
    transitions:
      answered: {title: Đủ ý kiến | All have answered, after: all children, to: decide}
  decide:
    owner: lead
    duty: Quyết định | Decide
    within: 5 working days
    transitions:
      grant: {title: Cấp | Grant, issues: result, to: done}
  done: {title: Đã cấp | Granted, outcome: done}
