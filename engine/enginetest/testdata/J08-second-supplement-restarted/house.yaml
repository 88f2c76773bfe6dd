language: 1
procedure: house
version: 1
title: Giấy phép nhà ở | House permit
legal: {basis: [Mẫu]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  specialist: Chuyên viên | Specialist
documents:
  drawings: Bản vẽ | Drawings
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 7 working days, starts: [check], stops: [supplement]}
open: {title: Tiếp nhận | Receive, by: one_stop, issues: receipt, to: check}
states:
  check:
    owner: specialist
    duty: Thẩm định | Examine
    within: 7 working days
    transitions:
      request_supplement: {title: Yêu cầu bổ sung | Request supplement, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      grant: {title: Cấp phép | Grant, issues: result, to: done}
  supplement:
    owner: one_stop
    duty: Theo dõi bổ sung | Follow up the supplement
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, one_stop], needs: [drawings], to: check}
      lapse: {title: Hết hạn | Lapsed, after: expiry, to: lapsed}
  done: {title: Đã cấp | Granted, outcome: done}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed}
