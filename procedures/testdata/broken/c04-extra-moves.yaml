# Thirty-three moves in one state.
language: 1
procedure: sample
version: 1
title: Mẫu | Sample
legal: {basis: [Nghị định 1]}
roles:
  desk: Bộ phận Một cửa | One-stop desk
  signer: Lãnh đạo | Signatory
documents:
  application: Đơn | Application
data:
  floors: {type: integer, title: Số tầng | Floors}
timers:
  legal:
    title: Thời hạn | Time limit
    basis: [Nghị định 1]
    within: 5 working days
    stops: [collect]
    paused_in: [supplement]
open: {title: Tiếp nhận | Receive, by: desk, needs: [application, floors], issues: receipt, to: check}
states:
  check:
    owner: desk
    duty: Kiểm tra | Check
    within: 2 working days
    transitions:
      submit: {title: Trình ký | Submit, to: sign}
      note_1: {title: Ghi 1 | Note 1, needs: reason}
      note_2: {title: Ghi 2 | Note 2, needs: reason}
      note_3: {title: Ghi 3 | Note 3, needs: reason}
      note_4: {title: Ghi 4 | Note 4, needs: reason}
      note_5: {title: Ghi 5 | Note 5, needs: reason}
      note_6: {title: Ghi 6 | Note 6, needs: reason}
      note_7: {title: Ghi 7 | Note 7, needs: reason}
      note_8: {title: Ghi 8 | Note 8, needs: reason}
      note_9: {title: Ghi 9 | Note 9, needs: reason}
      note_10: {title: Ghi 10 | Note 10, needs: reason}
      note_11: {title: Ghi 11 | Note 11, needs: reason}
      note_12: {title: Ghi 12 | Note 12, needs: reason}
      note_13: {title: Ghi 13 | Note 13, needs: reason}
      note_14: {title: Ghi 14 | Note 14, needs: reason}
      note_15: {title: Ghi 15 | Note 15, needs: reason}
      note_16: {title: Ghi 16 | Note 16, needs: reason}
      note_17: {title: Ghi 17 | Note 17, needs: reason}
      note_18: {title: Ghi 18 | Note 18, needs: reason}
      note_19: {title: Ghi 19 | Note 19, needs: reason}
      note_20: {title: Ghi 20 | Note 20, needs: reason}
      note_21: {title: Ghi 21 | Note 21, needs: reason}
      note_22: {title: Ghi 22 | Note 22, needs: reason}
      note_23: {title: Ghi 23 | Note 23, needs: reason}
      note_24: {title: Ghi 24 | Note 24, needs: reason}
      note_25: {title: Ghi 25 | Note 25, needs: reason}
      note_26: {title: Ghi 26 | Note 26, needs: reason}
      note_27: {title: Ghi 27 | Note 27, needs: reason}
      note_28: {title: Ghi 28 | Note 28, needs: reason}
      note_29: {title: Ghi 29 | Note 29, needs: reason}
      note_30: {title: Ghi 30 | Note 30, needs: reason}
      note_31: {title: Ghi 31 | Note 31, needs: reason}
      request: {title: Yêu cầu bổ sung | Request, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
  supplement:
    owner: desk
    duty: Theo dõi | Follow up
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, desk], needs: application, to: check}
      lapse: {title: Hết hạn | Lapse, after: expiry, to: lapsed}
  sign:
    owner: signer
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, not_by: submit, to: collect}
      send_back: {title: Trả lại | Send back, needs: reason, sends_back: true, to: check}
  collect:
    owner: desk
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: Lúc nào cũng được | At any time
    transitions:
      give: {title: Trả | Give, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
  lapsed: {title: Hết hạn | Lapsed, outcome: lapsed}
