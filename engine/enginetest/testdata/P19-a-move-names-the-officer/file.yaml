language: 1
procedure: file
version: 1
title: Hồ sơ | A dossier
legal: {basis: [Mẫu]}
roles:
  desk: Một cửa | One-stop desk
  head: Trưởng phòng | Head
  officer: Chuyên viên | Officer
documents:
  map: Sơ đồ | Map
open: {title: Nhận | Receive, by: desk, to: allot}
states:
  allot:
    owner: head
    duty: Phân công | Allot
    within: 1 working day
    transitions:
      allot: {title: Phân công | Allot, to: examine}
  examine:
    owner: officer
    duty: Thẩm định | Examine
    within: 5 working days
    transitions:
      submit: {title: Trình | Submit, to: review}
      ask: {title: Yêu cầu bổ sung | Ask for documents, needs: [reason, lacks], issues: supplement_request, at_most: 1, to: supplement}
      recall: {title: Rút về | Recall, by: head, at_most: 5, to: allot}
      remark: {title: Ghi nhận xét | Remark, needs: reason}
  supplement:
    owner: officer
    waits_for: applicant
    duty: Nhận bổ sung | Receive the documents
    within: 10 working days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [holder, applicant], needs: ["map?"], to: examine}
      lapse: {title: Hết hạn | Lapse, after: expiry, to: lapsed}
  review:
    owner: head
    duty: Xem xét | Review
    within: 2 working days
    transitions:
      send_back: {title: Trả lại | Send back, needs: reason, sends_back: true, to: examine}
      cross_check: {title: Cho kiểm tra chéo | Order a cross-check, at_most: 1, to: recheck}
      sign: {title: Ký | Sign, to: done}
  recheck:
    owner: officer
    duty: Kiểm tra chéo | Cross-check
    within: 2 working days
    transitions:
      redo: {title: Làm lại | Redo, needs: reason, sends_back: true, to: examine}
      confirm_check: {title: Xác nhận | Confirm, not_by: submit, to: review}
  done: {title: Xong | Done, outcome: done}
  lapsed: {title: Hết hạn | Lapsed, outcome: lapsed}
