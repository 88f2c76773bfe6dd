# The inspection of one of the premises of a trade licence.
language: 1
procedure: inspection
version: 1
title: Kiểm tra địa điểm | Inspection of premises
legal: {basis: [Trading Act]}
roles: {inspector: Cán bộ kiểm tra | Inspector}
data:
  subject: {type: string, title: Địa chỉ | Address}
  found: {type: integer, min: 0, title: Số nguy cơ phát hiện | Hazards found}
open: {title: Đề nghị kiểm tra | Ask for an inspection, by: parent, needs: [subject], to: visit}
states:
  visit:
    owner: inspector
    duty: Kiểm tra địa điểm | Inspect the premises
    within: 8 working days
    transitions:
      pass: {title: Đạt | Pass, needs: [found], to: passed}
      fail: {title: Không đạt | Fail, needs: [found, reason], to: failed}
      recall: {title: Không cần kiểm tra nữa | No longer needed, by: parent, to: recalled}
  passed: {title: Đạt | Passed, outcome: done}
  failed: {title: Không đạt | Failed, outcome: refused}
  recalled: {title: Đã thu hồi | Recalled, outcome: cancelled}
