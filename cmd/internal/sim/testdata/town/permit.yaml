# The ordinary case: a guard, a supplement, an extension, a suspension, a return, a second signature and a result to collect.
# Each file of a procedure is a template, from which versions 1 to 4 are made.
language: 1
procedure: permit
version: $VERSION
title: Cấp giấy phép | Permit
legal: {basis: [Luật Xây dựng 2014], decision: $VERSION/QĐ}
roles: {desk: Một cửa | Desk, examiner: Thẩm định | Examiner, signer: Người ký | Signatory}
documents: {form: Đơn | Form, plan: Bản vẽ | Plan}
data:
  owner: {type: string, personal: true, title: Chủ hộ | Owner}
  neighbour: {type: string, personal: true, title: Hộ liền kề | Neighbour}
  floors: {type: integer, by: applicant, search: true, title: Số tầng | Floors}
  is_low: {type: boolean, title: Nhà một tầng | One floor, computed: data.floors < 2}
  is_alone: {type: boolean, title: Không có hộ liền kề khác | No other neighbour, computed: "!has(data.neighbour) || data.neighbour == data.owner"}
  fee_due: {type: money, title: Lệ phí | Fee, computed: "max(0, data.floors * 2500.5 - 100 * clocks.legal.days_over)"}
  fee_paid: {type: money, title: Đã thu | Paid}
loop_policy: {at_most: 1, refuse: Hãy trao đổi trực tiếp | Talk to each other}
timers:
  legal:
    title: Thời hạn | Time limit
    basis: [Luật Xây dựng 2014]
    within: [{when: data.floors > 2, within: 10 working days}, $DAYS working days]
    paused_in: [lacking]
    stops: [collect]
    warn_at: [1 working day before, every 5 working days after]
open: {title: Nộp | File, by: [desk, applicant], needs: [owner, floors, form$PAPERS], issues: receipt, to: examine}
everywhere:
  withdraw: {title: Rút | Withdraw, by: [applicant, desk], except: [collect], to: withdrawn}
states:
  examine:
    national_status: 4
    owner: examiner
    duty: Thẩm định | Examine
    within: 2 working days
    transitions:
      submit: {title: Trình ký | Submit, to: $SIGN}
      visit: {title: Đến xem | Visit, needs: [neighbour], at_most: 1}
      waive: {title: Miễn phép | Waive, when: data.is_low, to: collect}
      request: {title: Yêu cầu bổ sung | Request papers, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: lacking}
      halt: {title: Tạm dừng | Halt, needs: [reason], at_most: 1, suspends: 2 working days}
      extend: {title: Gia hạn | Extend, needs: [reason], when: "!clocks.legal.overdue", at_most: 1, extends: {legal: 2 working days}, issues: notice}
  lacking:
    national_status: 4
    owner: desk
    duty: Chờ bổ sung | Await the papers
    waits_for: applicant
    within: 2 days
    transitions:
      bring: {title: Nộp bổ sung | Bring papers, by: [applicant, desk], needs: ["form?", "plan?"]}
      nudge: {title: Nhắc bổ sung | Remind, after: every 20 hours, issues: notice}
      supplied: {title: Đã bổ sung | Supplied, to: examine}
      lapse: {title: Hết hạn | Lapse, after: expiry, to: lapsed}
  $SIGN:
    national_status: 4
    owner: signer
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, not_by: [submit], to: collect}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
      send_back: {title: Trả lại | Send back, sends_back: true, needs: [reason], to: examine}
  collect:
    national_status: 4
    owner: desk
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: 2 days
    transitions:
      give: {title: Trả | Give, needs: ["fee_paid?"], issues: result, to: done}
      shelve: {title: Lưu kho | Shelve, after: expiry, when: data.floors < 2, to: lapsed}
  done: {title: Đã cấp | Issued, outcome: done, national_status: 9}
  refused: {title: Bị từ chối | Refused, outcome: refused, national_status: 9}
  lapsed: {title: Đã lưu | Lapsed, outcome: lapsed, national_status: 9}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 9}
