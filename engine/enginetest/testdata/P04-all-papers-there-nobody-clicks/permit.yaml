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
  title_deed: Giấy chứng nhận quyền sử dụng đất | Title deed
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 5 working days, paused_in: [supplement]}
open: {title: Nộp | File, by: [applicant, one_stop], to: examine}
states:
  examine:
    owner: office
    duty: Thẩm định | Examine
    within: 5 working days
    transitions:
      ask: {title: Yêu cầu bổ sung | Ask for papers, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      grant: {title: Cấp phép | Grant, issues: result, to: done}
  supplement:
    owner: one_stop
    duty: Theo dõi bổ sung | Follow up the papers
    waits_for: applicant
    within: 30 days
    transitions:
      attach: {title: Gửi thêm giấy tờ | Attach papers, by: [applicant, one_stop], needs: ["plan?", "title_deed?"]}
      go_on: {title: Chuyển thẩm định tiếp | Send on to be examined, by: one_stop, to: examine}
      lapse: {title: Hết hạn bổ sung | Lapse, after: expiry, to: lapsed}
  done: {title: Đã cấp | Granted, outcome: done}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed}
