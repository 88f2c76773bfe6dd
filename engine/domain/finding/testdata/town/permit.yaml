# A permit that an expert examines and a leader signs, with all that moves a due.
language: 1
procedure: permit
version: 1
title: Giấy phép | Permit
legal: {basis: [Quy chế]}
roles: {desk: Một cửa | Desk, expert: Chuyên viên | Expert, leader: Lãnh đạo | Leader}
documents: {plan: Bản vẽ | Plan}
data:
  new_date: {type: date, title: Ngày hẹn lại | New date}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Quy chế], within: 10 working days, starts: [examine], stops: [supplement, collect]}
open: {title: Nộp | Apply, by: [applicant, desk], to: examine}
everywhere:
  withdraw: {title: Rút | Withdraw, by: [applicant, desk], except: [collect], to: withdrawn}
states:
  examine:
    owner: expert
    duty: Thẩm định | Examine
    within: 8 working days
    transitions:
      request: {title: Yêu cầu bổ sung | Request, needs: [reason, lacks], issues: supplement_request, to: supplement}
      submit: {title: Trình ký | Submit, to: sign}
      more_time: {title: Gia hạn | More time, needs: reason, extends: {legal: 5 working days}, issues: notice}
      apologise: {title: Xin lỗi | Apologise, needs: [reason, new_date], issues: apology}
  supplement:
    owner: desk
    duty: Chờ bổ sung | Wait for what is missing
    waits_for: applicant
    within: 60 days
    transitions:
      supplied: {title: Bổ sung | Supply, by: [applicant, desk], needs: ["plan?"], to: examine}
      lapse: {title: Hết hạn bổ sung | Lapse, after: expiry, to: lapsed}
  sign:
    owner: leader
    duty: Ký | Sign
    within: 2 working days
    transitions:
      sign: {title: Ký | Sign, to: collect}
      refuse: {title: Từ chối | Refuse, needs: reason, issues: refusal, to: refused}
      send_back: {title: Trả lại | Send back, needs: reason, sends_back: true, to: examine}
  collect:
    owner: desk
    duty: Trả kết quả | Hand it over
    waits_for: applicant
    within: Đến nhận lúc nào cũng được | It may be collected at any time
    transitions:
      hand_over: {title: Trả | Hand over, issues: result, to: done}
  done: {title: Đã cấp | Granted, outcome: done}
  refused: {title: Từ chối | Refused, outcome: refused}
  lapsed: {title: Hết hạn | Lapsed, outcome: lapsed}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
