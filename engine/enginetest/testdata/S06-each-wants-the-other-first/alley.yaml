language: 1
procedure: alley
version: 1
title: Chỉ giới hẻm | Line of the alley
legal: {basis: [Mẫu]}
roles:
  planner: Cơ quan quy hoạch | Planning office
documents:
  application: Đơn | Application
  land_plan: {title: Quy hoạch sử dụng đất của thửa đất | Land use plan of the plot, result_of: land-use}
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 15 working days, paused_in: supplement}
open: {title: Nộp | File, by: applicant, needs: application, issues: receipt, to: check}
states:
  check:
    owner: planner
    duty: Kiểm tra hồ sơ | Check the dossier
    within: 3 working days
    transitions:
      accept: {title: Nhận đủ hồ sơ | Take the whole dossier, needs: land_plan, to: decide}
      request_supplement: {title: Yêu cầu bổ sung | Request supplement, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      refuse: {title: Từ chối | Refuse, needs: reason, issues: refusal, to: refused}
  supplement:
    owner: planner
    duty: Theo dõi việc bổ sung | Follow up the supplement
    waits_for: applicant
    within: 90 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: applicant, needs: land_plan, to: decide}
      lapse: {title: Hết hạn bổ sung | Lapse, after: expiry, to: lapsed}
  decide:
    owner: planner
    duty: Quyết định | Decide
    within: 10 working days
    transitions:
      grant: {title: Cấp | Grant, issues: result, to: done}
  done: {title: Đã cấp | Granted, outcome: done}
  refused: {title: Từ chối | Refused, outcome: refused}
  lapsed: {title: Hết hạn | Lapsed, outcome: lapsed}
