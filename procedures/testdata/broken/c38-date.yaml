# A value that YAML readers take differently.
language: 1
procedure: sample
version: 1
code: 2026-3-1
title: Mẫu | Sample
legal: {basis: [Nghị định 1]}
roles:
  desk: Bộ phận Một cửa | One-stop desk
  signer: Lãnh đạo | Signatory
documents:
  application: Đơn | Application
data:
  floors: {type: integer, title: Số tầng | Floors}
timers:
  legal:
    title: Thời hạn | Time limit
    basis: [Nghị định 1]
    within: 5 working days
    stops: [collect]
    paused_in: [supplement]
open: {title: Tiếp nhận | Receive, by: desk, needs: [application, floors], issues: receipt, to: check}
states:
  check:
    owner: desk
    duty: Kiểm tra | Check
    within: 2 working days
    transitions:
      submit: {title: Trình ký | Submit, to: sign}
      request: {title: Yêu cầu bổ sung | Request, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
  supplement:
    owner: desk
    duty: Theo dõi | Follow up
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, desk], needs: application, to: check}
      lapse: {title: Hết hạn | Lapse, after: expiry, to: lapsed}
  sign:
    owner: signer
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, not_by: submit, to: collect}
      send_back: {title: Trả lại | Send back, needs: reason, sends_back: true, to: check}
  collect:
    owner: desk
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: Lúc nào cũng được | At any time
    transitions:
      give: {title: Trả | Give, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
  lapsed: {title: Hết hạn | Lapsed, outcome: lapsed}
