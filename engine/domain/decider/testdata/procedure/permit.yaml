# Everything a case can do, in one small procedure: what the laws are tested on.
language: 1
procedure: permit
version: 1
title: Giấy phép | Permit
legal: {basis: [Văn bản thử | A test text]}
roles:
  desk: Một cửa | Desk
  expert: Chuyên viên | Expert
  signer: Người ký | Signer
  fire: Phòng cháy | Fire police
documents:
  application: Đơn | Application
  drawings: Bản vẽ | Drawings
data:
  owner_name: {type: string, personal: true, title: Họ tên | Name}
  floors: {type: integer, by: applicant, title: Số tầng | Floors}
  proposal: {type: enum, values: [grant, refuse], title: Đề xuất | Proposal}
  inspect_on: {type: date, title: Ngày kiểm tra | Day of inspection}
  promised: {type: date, title: Ngày hẹn lại | Promised date}
  finding: {type: string, title: Kết luận | Finding}
timers:
  legal:
    title: Thời hạn | Time limit
    basis: [Văn bản thử | A test text]
    within: 10 working days
    stops: [collect]
    paused_in: [supplement]
    warn_at: [50%, 2 working days before, 1 working day after, 3 working days after]
  total:
    title: Toàn bộ | In all
    basis: [Văn bản thử | A test text]
    within: [{when: data.floors > 20, within: 60 days}, 40 days]
    paused_in: [collect]
open: {title: Nộp | Submit, by: [applicant, desk], needs: [application, owner_name, floors], issues: receipt, to: check}
everywhere:
  withdraw: {title: Rút | Withdraw, by: [applicant, desk], except: [collect], to: withdrawn}
  suspend: {title: Tạm đình chỉ | Suspend, by: signer, except: [collect], needs: [reason], suspends: 20 days, issues: notice}
  apologise: {title: Xin lỗi | Apologise, by: desk, except: [collect], needs: [reason, promised], at_most: 1, issues: apology}
loop_policy: {at_most: 2, refuse: Đã trả đi trả lại hai lần | Returned twice already}
states:
  check:
    owner: expert
    duty: Kiểm tra | Check
    within: 16 working hours
    warn_at: [2 working hours before]
    forward_to: [desk]
    transitions:
      request: {title: Yêu cầu bổ sung | Ask for more, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      plan: {title: Hẹn kiểm tra | Plan the inspection, needs: [inspect_on], to: inspect}
      extend: {title: Gia hạn | Extend, by: signer, when: "!clocks.legal.overdue", needs: [reason], at_most: 1, extends: {legal: 5 working days, visit: 8 working hours}, issues: notice}
      checked:
        title: Đã kiểm tra | Checked
        choose:
          - {when: data.floors > 6, to: consult}
          - {to: sign}
  supplement:
    owner: desk
    duty: Theo dõi bổ sung | Follow the supplement
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, desk], needs: [drawings], to: check}
      lapse: {title: Không bổ sung | Never supplied, after: expiry, issues: notice, to: lapsed}
  inspect:
    owner: expert
    duty: Chờ ngày kiểm tra | Wait for the day
    waits_for: date
    within: until inspect_on
    warn_at: [1 working day before]
    transitions:
      postpone: {title: Dời ngày | Move the day, needs: [reason, inspect_on], at_most: 2, issues: notice}
      inspected: {title: Đã kiểm tra | Inspected, needs: [finding], to: sign}
      missed: {title: Lỡ ngày | Missed, after: expiry, to: check}
  consult:
    owner: expert
    duty: Lấy ý kiến | Ask for opinions
    waits_for: child
    within: 6 working days
    opens:
      fire: {procedure: opinion, at: fire, with: {question: application}, returns: {finding: finding}}
      water: {procedure: opinion, at: fire, when: data.floors > 12, with: {question: application}}
    transitions:
      answered: {title: Đủ ý kiến | All answers, after: all children, to: sign}
      objection: {title: Không đồng ý | Objection, after: any child, when: "'refused' in outcomes", to: check}
      go_on: {title: Không chờ nữa | Wait no longer, after: expiry, to: sign}
  sign:
    owner: signer
    duty: Ký | Sign
    within: 2 working days
    transitions:
      sign: {title: Ký | Sign, not_by: [checked, inspected], needs: [proposal], choose: [{when: data.proposal == 'grant', to: collect}, {needs: [reason], issues: refusal, to: refused}]}
      send_back: {title: Trả lại | Send back, needs: [reason], sends_back: true, to: check}
      escalate: {title: Nhắc | Remind, after: 3 working days, issues: notice}
  collect:
    owner: desk
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: Lúc nào cũng được | Any time
    transitions:
      give: {title: Trả | Hand over, issues: result, to: granted}
  granted: {title: Đã cấp | Granted, outcome: done}
  refused: {title: Từ chối | Refused, outcome: refused}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
  lapsed: {title: Hết hạn | Lapsed, outcome: lapsed}
