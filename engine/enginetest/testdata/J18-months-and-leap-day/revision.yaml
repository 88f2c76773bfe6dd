language: 1
procedure: revision
version: 1
title: Chỉnh sửa báo cáo | Revision of a report
legal: {basis: [Mẫu]}
roles:
  office: Cơ quan thẩm định | Appraising office
open: {title: Yêu cầu chỉnh sửa | Ask for a revision, by: office, issues: notice, to: revision}
states:
  revision:
    owner: office
    duty: Chờ chỉnh sửa | Wait for the revision
    waits_for: applicant
    within: 12 months
    transitions:
      revised: {title: Đã chỉnh sửa | Revised, by: applicant, to: done}
      lapse: {title: Quá hạn | Lapsed, after: expiry, to: lapsed}
  done: {title: Xong | Done, outcome: done}
  lapsed: {title: Quá hạn | Lapsed, outcome: lapsed}
