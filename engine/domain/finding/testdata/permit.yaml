# A permit whose timer begins anew once the applicant has brought what was missing.
language: 1
procedure: permit
version: 1
title: Cấp phép | Permit
legal: {basis: [Luật Xây dựng]}
roles: {desk: Một cửa | Desk, appraiser: Thẩm định | Appraiser, signer: Lãnh đạo | Signer}
documents:
  drawings: Bản vẽ | Drawings
  title: Giấy tờ đất | Land title
  consent: Ý kiến hàng xóm | Consent of the neighbours
  report: Báo cáo | Report
data:
  floors: {type: integer, title: Số tầng | Floors}
  promised: {type: date, title: Ngày hẹn lại | New date}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Luật Xây dựng], within: 15 working days, starts: [check], stops: [supplement, collect]}
open: {title: Nhận | Receive, by: [desk], needs: ["drawings?", "title?", "floors?", "promised?"], to: check}
everywhere:
  withdraw: {title: Rút | Withdraw, by: [applicant, desk], except: [collect], to: withdrawn}
states:
  check:
    owner: appraiser
    duty: Thẩm định | Appraise
    within: 12 working days
    transitions:
      ask: {title: Yêu cầu bổ sung | Ask for papers, needs: [reason, lacks], issues: supplement_request, to: supplement}
      apologise: {title: Xin lỗi | Apologise, needs: [reason, promised], issues: apology}
      extend: {title: Gia hạn | Extend, needs: ["reason?"], extends: {legal: 5 working days}}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
      submit: {title: Trình ký | Submit, needs: ["report?", "reason?"], to: sign}
  supplement:
    owner: desk
    duty: Theo dõi bổ sung | Follow up
    waits_for: applicant
    within: 90 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, desk], needs: ["drawings?", "title?", "consent?", "floors?"], to: check}
  sign:
    owner: signer
    duty: Ký | Sign
    within: 3 working days
    transitions:
      return: {title: Trả lại | Return, needs: [reason], sends_back: true, to: check}
      sign: {title: Ký | Sign, to: collect}
  collect:
    owner: desk
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: Đến nhận lúc nào cũng được | At any time
    transitions:
      hand: {title: Trả kết quả | Hand over, issues: result, to: granted}
  granted: {title: Đã cấp | Granted, outcome: done}
  refused: {title: Từ chối | Refused, outcome: refused}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
