language: 1
procedure: supplement-once
version: 1
title: Bổ sung một lần, thời hạn tạm dừng | Supplement once, clock paused
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  checker: Chuyên viên | Officer
documents:
  land_title: Giấy tờ về đất | Proof of land-use right
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 5 working days, paused_in: [supplement]}
open: {title: Tiếp nhận | Receive, by: one_stop, issues: receipt, to: check}
states:
  check:
    owner: checker
    duty: Kiểm tra hồ sơ | Check the dossier
    within: 3 working days
    transitions:
      request_supplement: {title: Yêu cầu bổ sung | Request supplement, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      pass: {title: Trình | Pass on, to: draft}
  draft:
    owner: checker
    duty: Dự thảo kết quả | Draft the result
    within: 2 working days
    transitions:
      request_supplement: {needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      settle: {title: Giải quyết | Settle, issues: result, to: done}
  supplement:
    owner: one_stop
    duty: Theo dõi việc bổ sung | Follow up the supplement
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, one_stop], needs: [land_title], to: check}
      lapse: {title: Hết hạn bổ sung | Lapsed, after: expiry, issues: notice, to: lapsed}
  done: {title: Xong | Done, outcome: done}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed}
