language: 1
procedure: papers
version: 1
title: Hồ sơ có bổ sung | A dossier with supplements
legal: {basis: [Mẫu]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  specialist: Chuyên viên | Specialist
documents:
  plan: Sơ đồ | Plan
  contract: Hợp đồng | Contract
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 10 working days, starts: [check], stops: [supplement]}
open: {title: Tiếp nhận | Receive, by: one_stop, issues: receipt, to: check}
states:
  check:
    owner: specialist
    duty: Thẩm định | Examine
    within: 10 working days
    transitions:
      request_supplement: {title: Yêu cầu bổ sung | Request supplement, needs: [reason, lacks], issues: supplement_request, to: supplement}
      grant: {title: Cấp | Grant, issues: result, to: done}
  supplement:
    owner: one_stop
    duty: Theo dõi bổ sung | Follow up the supplement
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, one_stop], needs: ["plan?", "contract?"], to: check}
      lapse: {title: Hết hạn | Lapsed, after: expiry, to: lapsed}
  done: {title: Đã cấp | Granted, outcome: done}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed}
