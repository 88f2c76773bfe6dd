# yaml-language-server: $schema=../procedure.schema.json
# What the social insurance pays after the death of an insured person or pensioner: the funeral, and the family's allowance.
language: 1
procedure: survivor-benefit
version: 2
title: Giải quyết hưởng chế độ tử tuất | Survivor benefit of the social insurance
legal:
  basis:
    - "Luật Bảo hiểm xã hội 2024, hiệu lực 01/7/2025: Điều 85 (trợ cấp mai táng), Điều 90 (hồ sơ), Điều 91 khoản 3 (10 ngày làm việc)"
  source: "Luật 41/2024/QH15, bản lưu không chính thức"
  unverified:
    - thời hạn từng bước nội bộ
    - "8 giờ làm việc để tiếp nhận hồ sơ trực tuyến; 30 ngày để bổ sung"
    - mã thủ tục
    - "người đang đóng bảo hiểm bắt buộc: nộp qua người sử dụng lao động"
fee: Miễn phí | None
roles:
  insurer: Bảo hiểm xã hội | Social insurance
documents:
  declaration: Tờ khai của thân nhân hoặc người lo mai táng | Declaration of the family or of who arranges the funeral
  death_extract: {title: Trích lục khai tử | Extract of the death registration, result_of: death-registration}
  insurance_book: Sổ bảo hiểm xã hội | Social-insurance book
  medical_record: Biên bản giám định mức suy giảm khả năng lao động | Medical finding on a relative's capacity to work
data:
  requester: {type: string, personal: true, title: Họ tên người đề nghị | Name of the requester}
  deceased_number: {type: personal_number, personal: true, title: Số định danh của người chết | Personal number of the deceased}
  bundled: {type: boolean, from_parent: true, title: Thuộc nhóm liên thông khai tử | Part of a death bundle}
  promised: {type: date, title: Ngày hẹn lại | New date}
clocks:
  legal:
    title: Thời hạn giải quyết | Time limit to decide
    basis: ["Luật Bảo hiểm xã hội 2024, Điều 91 khoản 3"]
    within: 10 working days
    starts: [examine]
    stops: [supplement]
    warn_at: [50%, 1 working day before]
open:
  title: Nộp hồ sơ | File
  by: [applicant, insurer, parent]
  needs: [declaration, requester, deceased_number, "death_extract?", "insurance_book?", "medical_record?", "bundled?"]
  choose:
    - {when: has(data.bundled), to: examine} # the desk of the death bundle has received it
    - {to: arrived}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, insurer, parent], to: withdrawn}
  apologise: {title: "Xin lỗi, hẹn lại ngày trả | Apologise, give a new date", needs: [reason, promised], at_most: 1, issues: apology, except: [arrived, supplement]}
states:
  arrived:
    national_status: 1
    owner: insurer
    duty: "Kiểm tra, tiếp nhận hoặc yêu cầu bổ sung | Check it, receive it or ask for what is missing"
    within: 8 working hours
    moves:
      accept: {title: Tiếp nhận | Accept, issues: receipt, to: examine}
      request_supplement: {title: Yêu cầu bổ sung (một lần) | Ask for what is missing (once), needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      decline: {title: Không tiếp nhận | Decline, needs: [reason], issues: refusal, to: declined}
  examine:
    national_status: 4
    owner: insurer
    duty: "Xét quá trình đóng, thân nhân được hưởng, tính mức hưởng | Examine the contributions and who is entitled, work out the amount"
    within: 8 working days
    moves:
      request_supplement: {needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      submit: {title: Trình duyệt | Submit for approval, to: approve}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
  approve:
    national_status: 4
    owner: insurer
    duty: "Duyệt, gửi quyết định, chuyển tiền hoặc trả lại | Approve, send the decision, pay or send back"
    within: 2 working days
    moves:
      approve: {title: Duyệt | Approve, not_by: [submit], issues: result, to: granted}
      send_back: {title: Trả lại để sửa | Send back, needs: [reason], sends_back: true, at_most: 1, to: examine}
  supplement:
    national_status: 5
    owner: insurer
    duty: Theo dõi việc bổ sung hồ sơ | Follow up what is missing
    waits_for: applicant
    within: 30 days
    moves:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, insurer], needs: ["declaration?", "death_extract?", "insurance_book?", "medical_record?"], issues: receipt, to: examine}
      lapse: {title: Hết hạn bổ sung | Never supplied, after: expiry, issues: notice, to: lapsed}
  granted: {title: Đã giải quyết | Granted, outcome: done, national_status: 10}
  declined: {title: Không tiếp nhận | Not received, outcome: refused, national_status: 3}
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed, national_status: 8}
