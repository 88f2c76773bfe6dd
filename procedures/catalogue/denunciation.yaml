# yaml-language-server: $schema=../procedure.schema.json
# Denunciation. The denouncer is named only in personal fields, which no guard, list or report reads.
# If the accused has a role in this procedure, reception must exclude them from the case as soon as it is opened.
# A withdrawal does not end the case. The chairman decides whether signs of wrongdoing remain.
language: 1
procedure: denunciation
version: 2
title: Giải quyết tố cáo | Settlement of a denunciation
sector: "Khiếu nại, tố cáo | Complaints and denunciations"
legal:
  basis:
    - "Luật Tố cáo 2018, hiệu lực 01/01/2019: Điều 24 (xử lý ban đầu), Điều 30 (thời hạn), Điều 33 (rút tố cáo)"
    - "Nghị định 31/2019/NĐ-CP, hiệu lực 28/5/2019; Nghị định 156/2026/NĐ-CP, hiệu lực 01/7/2026"
  source: "Bộ pháp điển, bản lưu tháng 7/2026"
  unverified:
    - thời hạn từng bước nội bộ
    - "thời hạn sau luật sửa đổi hiệu lực 01/7/2026"
    - tạm đình chỉ khi chờ cơ quan khác
fee: Miễn phí | None
confidential: true
roles:
  reception: Bộ phận tiếp công dân | Citizen reception
  inspector: Tổ xác minh | Verification team
  decider: Chủ tịch Ủy ban nhân dân | Chairman of the People's Committee
documents:
  denunciation: Đơn tố cáo | Denunciation
  acceptance: Quyết định thụ lý | Decision to accept it
  report: Báo cáo kết quả xác minh | Verification report
  conclusion: Kết luận nội dung tố cáo | Conclusion
data:
  denouncer: {type: string, personal: true, title: Người tố cáo | Who denounces}
  accused: {type: string, personal: true, title: Người bị tố cáo | Who is denounced}
  several_places: {type: boolean, title: Phải kiểm tra ở nhiều nơi | To be checked in several places}
  signs_remain: {type: boolean, title: Vẫn có dấu hiệu vi phạm | Signs of wrongdoing remain}
timers:
  acceptance:
    title: Thời hạn xử lý ban đầu | Time limit for the first handling
    basis: ["Luật Tố cáo 2018, Điều 24"]
    within:
      - {when: data.several_places, within: 10 working days}
      - 7 working days
    stops: [verify]
    warn_at: [1 working day before]
  resolution:
    title: Thời hạn giải quyết | Time limit to settle
    basis: ["Luật Tố cáo 2018, Điều 30"]
    within: 30 days
    starts: [verify]
    warn_at: [50%, 5 days before]
open: {title: Tiếp nhận tố cáo | Receive the denunciation, by: reception, needs: [denunciation, denouncer, accused, several_places], issues: receipt, to: classify}
states:
  classify:
    national_status: 2
    owner: reception
    duty: "Vào sổ mật, kiểm tra thẩm quyền | Register it under seal, see who is competent"
    within: 2 working days
    transitions:
      propose: {title: Đề xuất thụ lý | Propose acceptance, to: decide_acceptance}
      # The office must pass the denunciation on within five working days, and notify the denouncer (Điều 24 khoản 2).
      not_competent: {title: Chuyển cơ quan có thẩm quyền | Pass to who is competent, needs: [reason], issues: notice, to: transferred}
  decide_acceptance:
    national_status: 4
    owner: decider
    duty: "Quyết định thụ lý, lập tổ xác minh | Decide on acceptance, name the verification team"
    within:
      - {when: data.several_places, within: 8 working days}
      - 5 working days
    transitions:
      accept: {title: Thụ lý | Accept, needs: [acceptance], issues: notice, to: verify}
      decline: {title: Không thụ lý | Decline, needs: [reason], issues: refusal, to: declined}
  verify:
    national_status: 4
    owner: inspector
    duty: "Xác minh, nghe người bị tố cáo giải trình, báo cáo | Verify, hear who is denounced, report"
    within: 22 days
    transitions:
      report: {title: Báo cáo kết quả xác minh | Report, needs: [report], to: conclude}
      # The time limit may be extended once for a complex case, and twice for a very complex case.
      extend: {title: Gia hạn vụ việc phức tạp | Extend a complex matter, by: decider, when: "!clocks.resolution.overdue", needs: [reason], at_most: 2, extends: {resolution: 30 days, visit: 30 days}, issues: notice}
      withdrawn_by_denouncer: {title: Người tố cáo rút đơn | The denouncer withdraws, by: [reception, inspector], needs: [reason], at_most: 1, to: withdrawal}
  withdrawal:
    national_status: 4
    owner: decider
    duty: Xét còn dấu hiệu vi phạm hay không | Decide whether signs of wrongdoing remain
    within: 3 working days
    transitions:
      judge:
        title: Quyết định sau khi rút đơn | Decide after the withdrawal
        needs: [reason, signs_remain]
        issues: notice
        choose:
          - {when: data.signs_remain, to: verify}
          - {to: withdrawn}
  conclude:
    national_status: 4
    owner: decider
    duty: Kết luận nội dung tố cáo | Conclude
    within: 8 days
    transitions:
      conclude: {title: Ban hành kết luận | Issue the conclusion, needs: [conclusion], not_by: [report], issues: result, to: concluded}
      verify_more: {title: Yêu cầu xác minh thêm | Ask for more verification, needs: [reason], sends_back: true, to: verify}
  concluded: {title: Đã kết luận | Concluded, outcome: done, national_status: 10}
  declined: {title: Không thụ lý | Not accepted, outcome: refused, national_status: 3}
  transferred: {title: Đã chuyển cơ quan có thẩm quyền | Passed to who is competent, outcome: transferred, national_status: 8}
  withdrawn: {title: Đình chỉ do rút tố cáo | Discontinued on withdrawal, outcome: withdrawn, national_status: 7}
