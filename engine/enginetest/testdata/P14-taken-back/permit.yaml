language: 1
procedure: permit
version: 1
title: Giấy phép | A permit
legal: {basis: [Mẫu]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  office: Phòng chuyên môn | Office
documents:
  plan: Bản vẽ | Plan
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 5 working days, paused_in: [supplement]}
open: {title: Nộp | File, by: [applicant, one_stop], to: sort}
states:
  sort:
    owner: one_stop
    duty: Phân loại | Sort
    within: 4 working hours
    transitions:
      to_office: {title: Chuyển phòng chuyên môn | Pass to the office, to: examine}
      ask: {title: Yêu cầu bổ sung | Ask for papers, needs: [reason, lacks], issues: supplement_request, to: supplement}
  supplement:
    owner: one_stop
    duty: Theo dõi bổ sung | Follow up the papers
    waits_for: applicant
    within: 30 days
    transitions:
      go_on: {title: Nhận giấy tờ bổ sung | Take the papers, by: [applicant, one_stop], needs: [plan], to: sort}
      lapse: {title: Hết hạn bổ sung | Lapse, after: expiry, to: lapsed}
  examine:
    owner: office
    duty: Thẩm định | Examine
    within: 2 working days
    transitions:
      not_ours: {title: Không thuộc phòng | Not ours, needs: reason, sends_back: true, to: sort}
      grant: {title: Cấp phép | Grant, issues: result, to: done}
  done: {title: Đã cấp | Granted, outcome: done}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed}
