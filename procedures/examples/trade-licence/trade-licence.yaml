# A licence for several premises. The fee follows from their areas, each is inspected, and the clerk chooses the offices
# to ask. The law that it cites is made up.
language: 1
procedure: trade-licence
version: 1
title: Giấy phép kinh doanh | Trade licence
legal: {basis: [Trading Act]}
fee: 50 cho mỗi 100 m² của từng địa điểm | 50 for each started 100 m² of each of the premises
roles:
  clerk: Chuyên viên cấp phép | Licensing clerk
  inspector: Cán bộ kiểm tra | Inspector
  fire: Phòng cháy chữa cháy | Fire service
  health: Y tế | Health service
  police: Công an | Police
data:
  applicant_name: {type: string, personal: true, title: Người nộp hồ sơ | Applicant}
  premises:
    type: list
    title: Địa điểm | Premises
    min: 1
    of:
      address: {type: string, personal: false, title: Địa chỉ | Address}
      area: {type: decimal, min: 1, title: Diện tích (m²) | Floor area (m²)}
      keeper: {type: string, personal: true, optional: true, title: Người quản lý | Keeper}
      hazards: {type: integer, by: office, title: Số nguy cơ phát hiện | Hazards found}
  offices:
    type: list
    title: Cơ quan cần hỏi ý kiến | Offices to ask
    of:
      type: enum
      values: {fire: Phòng cháy chữa cháy | Fire service, health: Y tế | Health service, police: Công an | Police}
  fee_due: {type: money, title: Lệ phí | Fee, computed: "sum(data.premises.map(p, ceil(p.area / 100) * 50))"}
timers:
  decision: {title: Thời hạn giải quyết | Time to decide, basis: [Trading Act], within: 20 working days, warn_at: 2 working days before}
open: {title: Tiếp nhận | Receive, by: [clerk, applicant], needs: [applicant_name, premises], issues: receipt, to: check}
everywhere:
  amend: {title: Sửa danh sách địa điểm | Change the premises, by: clerk, needs: [premises]}
  withdraw: {title: Rút hồ sơ | Withdraw, by: [clerk, applicant], to: withdrawn}
states:
  check:
    owner: clerk
    duty: Kiểm tra hồ sơ, chọn cơ quan cần hỏi ý kiến | Check the application, and choose the offices to ask
    within: 3 working days
    transitions:
      consult: {title: Gửi kiểm tra | Send for inspection, needs: [offices], to: inspect}
  inspect:
    owner: clerk
    duty: Chờ kết quả kiểm tra và ý kiến | Wait for the inspections and opinions
    waits_for: child
    within: 10 working days
    opens:
      visit: {for_each: premises, procedure: inspection, at: inspector, with: {subject: item.address}, returns: {item.hazards: found}}
      opinion: {for_each: offices, at: item, within: 5 working days}
    transitions:
      answered: {title: Đã có đủ trả lời | All have answered, after: all children, to: decide}
  decide:
    owner: clerk
    duty: Cấp phép hoặc từ chối | Grant or refuse
    within: 3 working days
    transitions:
      grant: {title: Cấp phép | Grant, when: "outcomes.all(o, o == 'done')", issues: result, to: granted}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
      check_again: {title: Kiểm tra lại hồ sơ | Check again, needs: [reason], sends_back: true, to: check}
  granted: {title: Đã cấp phép | Granted, outcome: done}
  refused: {title: Đã từ chối | Refused, outcome: refused}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
