# The desk checks the application before it gives a receipt, and may decline it. A wrong result can be reissued.
language: 1
procedure: copy
version: $VERSION
title: Cấp bản sao | Copy
legal: {basis: [Luật Hộ tịch 2014]}
roles: {desk: Một cửa | Desk, signer: Người ký | Signatory}
documents: {form: Đơn | Form, plan: Bản vẽ | Plan}
data:
  owner: {type: string, personal: true, title: Chủ hộ | Owner}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Luật Hộ tịch 2014], within: $DAYS working days, starts: [sign], stops: [lacking, collect]}
open: {title: Nộp | File, by: [desk, applicant], needs: [owner, form, "plan?"], to: arrived}
states:
  arrived:
    national_status: 1
    owner: desk
    duty: Kiểm tra | Check
    within: 1 working day
    transitions:
      accept: {title: Tiếp nhận | Accept, issues: receipt, to: sign}
      request: {title: Yêu cầu bổ sung | Request papers, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: lacking}
      decline: {title: Không tiếp nhận | Decline, needs: [reason], issues: refusal, to: refused}
  lacking:
    national_status: 4
    owner: desk
    duty: Chờ bổ sung | Await the papers
    waits_for: applicant
    within: 2 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, desk], needs: ["form?", "plan?"], to: arrived}
      lapse: {title: Hết hạn | Lapse, after: expiry, to: lapsed}
  sign:
    national_status: 4
    owner: signer
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, to: collect}
      request: {needs: [reason, lacks], at_most: 1, issues: supplement_request, to: lacking}
  collect:
    national_status: 4
    owner: desk
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: 2 days
    transitions:
      give: {title: Trả | Give, issues: result, to: done}
      reissue: {title: Làm lại | Reissue, needs: [reason], sends_back: true, at_most: 2, to: sign}
  done: {title: Đã cấp | Issued, outcome: done, national_status: 9}
  refused: {title: Không tiếp nhận | Declined, outcome: refused, national_status: 9}
  lapsed: {title: Đã lưu | Lapsed, outcome: lapsed, national_status: 9}
