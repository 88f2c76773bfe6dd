language: 1
procedure: denunciation
version: 1
title: Tố cáo | Denunciation
legal: {basis: [Mẫu]}
roles:
  office: Cơ quan tiếp nhận | Receiving office
timers:
  acceptance: {title: Thời hạn thụ lý | Time limit to accept, basis: [Mẫu], within: 7 working days, stops: [settle]}
  transfer: {title: Thời hạn chuyển | Time limit to transfer, basis: [Mẫu], within: 5 working days, stops: [settle]}
  settlement: {title: Thời hạn giải quyết | Time limit to settle, basis: [Mẫu], within: 30 days, starts: [settle]}
open: {title: Tiếp nhận | Receive, by: office, issues: receipt, to: classify}
states:
  classify:
    owner: office
    duty: Phân loại | Classify
    within: 5 working days
    transitions:
      accept: {title: Thụ lý | Accept, issues: notice, to: settle}
      send_on: {title: Chuyển | Transfer, needs: [reason], issues: notice, to: transferred}
  settle:
    owner: office
    duty: Giải quyết tố cáo | Settle the denunciation
    within: 23 days
    transitions:
      extend: {title: Gia hạn | Extend, needs: [reason], at_most: 1, extends: {settlement: 30 days, visit: 30 days}, issues: notice}
      withdrawal: {title: Rút tố cáo | Withdrawal, by: [applicant, office], needs: [reason], at_most: 1, to: decide_withdrawal}
      conclude: {title: Kết luận | Conclude, issues: result, to: done}
  decide_withdrawal:
    owner: office
    duty: Quyết định giải quyết tiếp hay đình chỉ | Decide to go on or to stop
    within: 5 working days
    transitions:
      go_on: {title: Giải quyết tiếp | Go on, to: settle}
      stop: {title: Đình chỉ | Stop, issues: notice, to: withdrawn}
  done: {title: Xong | Done, outcome: done}
  transferred: {title: Đã chuyển | Transferred, outcome: transferred}
  withdrawn: {title: Đình chỉ | Stopped, outcome: withdrawn}
