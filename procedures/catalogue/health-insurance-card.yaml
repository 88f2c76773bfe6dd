# yaml-language-server: $schema=../procedure.schema.json
# Health-insurance card of a child under six, filed alone or as a child of birth-bundle.
language: 1
procedure: health-insurance-card
version: 2
title: Cấp thẻ bảo hiểm y tế cho trẻ em dưới 6 tuổi | Health-insurance card of a child under six
legal:
  basis: ["Luật Bảo hiểm y tế", "Nghị định 63/2024/NĐ-CP, hiệu lực 01/7/2024"]
  source: "Báo chí tháng 9/2025 về thời hạn của nhóm liên thông"
  unverified: [2 ngày làm việc, mã thủ tục, thời hạn từng bước nội bộ]
fee: Miễn phí | None
roles:
  insurer: Bảo hiểm xã hội | Social insurance
documents:
  declaration: Tờ khai tham gia bảo hiểm y tế | Declaration
data:
  personal_number: {type: personal_number, personal: true, title: Số định danh cá nhân | Personal identification number}
clocks:
  legal:
    title: Thời hạn cấp thẻ | Time limit for the card
    basis: ["Nghị định 63/2024/NĐ-CP"]
    within: 2 working days
    warn_at: [1 working day before]
open: {title: Nộp hồ sơ | File, by: [applicant, insurer, parent], needs: [declaration, personal_number], issues: receipt, to: check}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, insurer, parent], to: withdrawn}
states:
  check:
    national_status: 4
    owner: insurer
    duty: "Đối chiếu dữ liệu, cấp mã thẻ | Compare the data, give the card its number"
    within: 12 working hours
    moves:
      submit: {title: Trình cấp thẻ | Submit the card, to: issue}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
  issue:
    national_status: 4
    owner: insurer
    duty: "Duyệt, gửi thẻ điện tử | Approve, send the electronic card"
    within: 4 working hours
    moves:
      issue: {title: Cấp thẻ | Issue the card, not_by: [submit], issues: result, to: issued}
      send_back: {title: Trả lại để sửa | Send back, needs: [reason], sends_back: true, at_most: 2, to: check}
  issued: {title: Đã cấp thẻ | Card issued, outcome: done, national_status: 10}
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
