# yaml-language-server: $schema=../procedure.schema.json
# Whoever buries a person on social support is paid the costs. In a death bundle its desk has received the dossier.
language: 1
procedure: funeral-support
version: 2
code: "1.116910"
title: Hỗ trợ chi phí mai táng cho đối tượng bảo trợ xã hội | Funeral costs of a person on social support
legal:
  basis:
    - "Nghị định 335/2026/NĐ-CP, hiệu lực 05/10/2026: chính sách trợ giúp xã hội, thay Nghị định 20/2021/NĐ-CP"
    - "Nghị định 309/2026/NĐ-CP, hiệu lực 05/8/2026: Điều 9 (tính từ khi nhận đủ hồ sơ, nêu mọi thiếu sót một lần)"
  source: Danh mục thủ tục công khai của địa phương năm 2026, thủ tục 1.116910, trước đây 1.001731
  unverified:
    - thời hạn từng bước nội bộ
    - "8 giờ làm việc để tiếp nhận hồ sơ trực tuyến; 30 ngày để bổ sung"
    - "3 ngày làm việc: theo thủ tục cũ và theo cổng của một tỉnh"
    - "người hưởng trợ cấp hưu trí xã hội: thủ tục 1.014028, cùng các bước"
fee: Miễn phí | None
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  social: Công chức văn hóa - xã hội | Social affairs officer
  signer: Lãnh đạo Ủy ban nhân dân | Leader of the People's Committee
documents:
  declaration: Tờ khai đề nghị hỗ trợ chi phí mai táng | Declaration
  death_extract: {title: Trích lục khai tử | Extract of the death registration, result_of: death-registration}
data:
  requester: {type: string, personal: true, title: Họ tên người lo mai táng | Name of who arranges the funeral}
  deceased_number: {type: personal_number, personal: true, title: Số định danh của người chết | Personal number of the deceased}
  bundled: {type: boolean, from_parent: true, title: Thuộc nhóm liên thông khai tử | Part of a death bundle}
  promised: {type: date, title: Ngày hẹn lại | New date}
clocks:
  legal:
    title: Thời hạn quyết định | Time limit to decide
    basis: ["Nghị định 335/2026/NĐ-CP"]
    within: 3 working days
    starts: [review]
    stops: [supplement, collect]
    warn_at: [1 working day before]
open:
  title: Nộp hồ sơ | File
  by: [applicant, one_stop, parent]
  needs: [declaration, requester, deceased_number, "death_extract?", "bundled?"]
  choose:
    - {when: has(data.bundled), to: review}
    - {to: arrived}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, one_stop, parent], except: [collect], to: withdrawn}
  apologise: {title: "Xin lỗi, hẹn lại ngày trả | Apologise, give a new date", needs: [reason, promised], at_most: 1, issues: apology, except: [arrived, supplement, collect]}
states:
  arrived:
    national_status: 1
    owner: one_stop
    duty: "Kiểm tra, tiếp nhận hoặc yêu cầu bổ sung | Check it, receive it or ask for what is missing"
    within: 8 working hours
    moves:
      accept: {title: Tiếp nhận | Accept, issues: receipt, to: review}
      request_supplement: {title: Yêu cầu bổ sung (một lần) | Ask for what is missing (once), needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      decline: {title: Không tiếp nhận | Decline, needs: [reason], issues: refusal, to: declined}
  review:
    national_status: 4
    owner: social
    duty: "Đối chiếu danh sách đang hưởng trợ cấp, trình quyết định | Compare with the list of those on support, submit the decision"
    within: 16 working hours
    moves:
      request_supplement: {needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      submit: {title: Trình ký | Submit for signature, to: sign}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
  sign:
    national_status: 4
    owner: signer
    duty: Ký quyết định hoặc trả lại | Sign the decision or send it back
    within: 8 working hours
    moves:
      sign: {title: Ký | Sign, not_by: [submit], to: collect}
      send_back: {title: Trả lại để sửa | Send back, needs: [reason], sends_back: true, at_most: 1, to: review}
  collect:
    national_status: 9
    owner: one_stop
    duty: "Trả quyết định, gửi nơi chi trả | Hand the decision over, send it to the payer"
    waits_for: applicant
    within: Người lo mai táng đến nhận lúc nào cũng được | It may be collected at any time
    moves:
      give_result: {title: Trả kết quả | Hand over, issues: result, to: granted}
  supplement:
    national_status: 5
    owner: one_stop
    duty: Theo dõi việc bổ sung hồ sơ | Follow up what is missing
    waits_for: applicant
    within: 30 days
    moves:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, one_stop], needs: ["declaration?", "death_extract?"], issues: receipt, to: review}
      lapse: {title: Hết hạn bổ sung | Never supplied, after: expiry, issues: notice, to: lapsed}
  granted: {title: Đã có quyết định hỗ trợ | Granted, outcome: done, national_status: 10}
  declined: {title: Không tiếp nhận | Not received, outcome: refused, national_status: 3}
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed, national_status: 8}
