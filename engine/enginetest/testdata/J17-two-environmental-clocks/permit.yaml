language: 1
procedure: permit
version: 1
title: Giấy phép môi trường | Environmental permit
legal: {basis: [Mẫu]}
roles:
  office: Cơ quan môi trường | Environment office
timers:
  legal: {title: Thời hạn cấp phép | Time limit, basis: [Mẫu], within: 30 days, paused_in: [revision]}
  approval: {title: Thời hạn phê duyệt riêng | Own time limit to approve, basis: [Mẫu], within: 20 days, starts: [approve], stops: [revision]}
open: {title: Tiếp nhận | Receive, by: office, issues: receipt, to: review}
states:
  review:
    owner: office
    duty: Thẩm định | Review
    within: 20 days
    transitions:
      ask: {title: Yêu cầu chỉnh sửa | Ask for a revision, needs: [reason], at_most: 1, to: revision}
      agree: {title: Thông qua | Agree, to: approve}
  revision:
    owner: office
    duty: Chờ chỉnh sửa | Wait for the revision
    waits_for: applicant
    within: 12 months
    transitions:
      revised: {title: Đã chỉnh sửa | Revised, by: [applicant, office], to: approve}
      lapse: {title: Quá hạn | Lapsed, after: expiry, to: lapsed}
  approve:
    owner: office
    duty: Phê duyệt | Approve
    within: 10 days
    transitions:
      approve: {title: Phê duyệt | Approve, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
  lapsed: {title: Quá hạn | Lapsed, outcome: lapsed}
