# A confidential case that passes through two units.
language: 1
procedure: complaint
version: $VERSION
title: Tố cáo | Complaint
legal: {basis: [Luật Tố cáo 2018]}
confidential: true
roles: {reception: Tiếp công dân | Reception, inspector: Xác minh | Inspector}
data:
  owner: {type: string, personal: true, title: Người tố cáo | Complainant}
loop_policy: {at_most: 1, refuse: Hãy trao đổi trực tiếp | Talk to each other}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Luật Tố cáo 2018], within: $DAYS working days}
open: {title: Tiếp nhận | Receive, by: reception, needs: [owner], issues: receipt, to: classify}
states:
  classify:
    national_status: 4
    owner: reception
    duty: Phân loại | Classify
    within: 1 working day
    transitions:
      propose: {title: Đề xuất | Propose, to: verify}
  verify:
    national_status: 4
    owner: inspector
    duty: Xác minh | Verify
    within: 2 working days
    transitions:
      conclude: {title: Kết luận | Conclude, issues: result, to: concluded}
      send_back: {title: Trả lại | Send back, sends_back: true, needs: [reason], to: classify}
  concluded: {title: Đã kết luận | Concluded, outcome: done, national_status: 9}
