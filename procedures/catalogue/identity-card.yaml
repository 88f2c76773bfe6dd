# yaml-language-server: $schema=../procedure.schema.json
# Identity card of a child under six, filed alone or, since September 2026, as a part of birth-bundle.
language: 1
procedure: identity-card
version: 2
title: Cấp thẻ căn cước cho trẻ em dưới 6 tuổi | Identity card of a child under six
legal:
  basis:
    - "Luật Căn cước 2023, hiệu lực 01/7/2024: Điều 19, Điều 23, Điều 26 (7 ngày làm việc)"
    - "Nghị định 301/2026/NĐ-CP, hiệu lực 01/9/2026: nhóm thủ tục liên thông"
  source: "Nghị định 301/2026/NĐ-CP, bản lưu không chính thức"
  unverified: ["2 ngày làm việc trong nhóm liên thông", mã thủ tục, thời hạn từng bước nội bộ]
fee: Miễn phí khi cấp lần đầu | None for the first card
roles:
  police: Công an cấp xã | Commune police
  police_head: Chỉ huy công an cấp xã | Head of the commune police
documents:
  declaration: Tờ khai đề nghị cấp thẻ căn cước | Declaration
data:
  personal_number: {type: personal_number, personal: true, title: Số định danh cá nhân | Personal identification number}
  bundled: {type: boolean, from_parent: true, title: Thuộc nhóm liên thông khai sinh | Part of a birth bundle}
clocks:
  legal:
    title: Thời hạn cấp thẻ | Time limit for the card
    basis: ["Luật Căn cước 2023, Điều 26", "Nghị định 301/2026/NĐ-CP"]
    within:
      - {when: has(data.bundled), within: 2 working days}
      - 7 working days
    warn_at: [1 working day before]
open: {title: Nộp hồ sơ | File, by: [applicant, police, parent], needs: [declaration, personal_number, "bundled?"], issues: receipt, to: check}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, police, parent], to: withdrawn}
states:
  check:
    national_status: 4
    owner: police
    duty: "Đối chiếu cơ sở dữ liệu dân cư, lập hồ sơ cấp thẻ | Compare with the population database, prepare the card"
    within: 12 working hours
    moves:
      submit: {title: Trình duyệt | Submit for approval, to: approve}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
  approve:
    national_status: 4
    owner: police_head
    duty: Duyệt cấp thẻ hoặc trả lại | Approve the card or send it back
    within: 4 working hours
    moves:
      approve: {title: Duyệt | Approve, not_by: [submit], issues: result, to: issued}
      send_back: {title: Trả lại để sửa | Send back, needs: [reason], sends_back: true, at_most: 2, to: check}
  issued: {title: Đã cấp thẻ căn cước | Card issued, outcome: done, national_status: 10}
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
