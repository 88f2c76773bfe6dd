# yaml-language-server: $schema=../procedure.schema.json
# Permanent residence of a newborn child, filed alone or as a child of birth-bundle.
language: 1
procedure: residence-registration
version: 2
title: Đăng ký thường trú cho trẻ mới sinh | Permanent residence of a newborn
legal:
  basis: ["Luật Cư trú 2020, hiệu lực 01/7/2021", "Nghị định 63/2024/NĐ-CP, hiệu lực 01/7/2024"]
  source: "Báo chí tháng 9/2025 về thời hạn của nhóm liên thông"
  unverified: ["2 ngày làm việc, 5 ngày khi phải xác minh", mã thủ tục, thời hạn từng bước nội bộ]
fee: Miễn phí | None
roles:
  police: Công an cấp xã | Commune police
  police_head: Chỉ huy công an cấp xã | Head of the commune police
documents:
  declaration: Tờ khai thay đổi thông tin cư trú | Declaration
  householder_consent: Ý kiến đồng ý của chủ hộ | Consent of the householder
  verification_record: Biên bản xác minh cư trú | Record of the verification
data:
  personal_number: {type: personal_number, personal: true, title: Số định danh cá nhân | Personal identification number}
  must_verify: {type: boolean, title: Phải xác minh | Must be verified}
clocks:
  legal:
    title: Thời hạn đăng ký thường trú | Time limit for the residence
    basis: ["Nghị định 63/2024/NĐ-CP"]
    within:
      - {when: data.must_verify, within: 5 working days}
      - 2 working days
    warn_at: [1 working day before]
open: {title: Nộp hồ sơ | File, by: [applicant, police, parent], needs: [declaration, personal_number, must_verify, "householder_consent?"], issues: receipt, to: check}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, police, parent], to: withdrawn}
states:
  check:
    national_status: 4
    owner: police
    duty: "Kiểm tra, xác minh khi cần, trình duyệt | Check, verify where needed, submit for approval"
    within:
      - {when: data.must_verify, within: 4 working days}
      - 12 working hours
    moves:
      submit: {title: Trình duyệt | Submit for approval, needs: ["verification_record?"], to: approve}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
  approve:
    national_status: 4
    owner: police_head
    duty: Duyệt hoặc trả lại | Approve or send back
    within: 4 working hours
    moves:
      approve: {title: Duyệt | Approve, not_by: [submit], issues: result, to: registered}
      send_back: {title: Trả lại để sửa | Send back, needs: [reason], sends_back: true, at_most: 2, to: check}
  registered: {title: Đã đăng ký thường trú | Registered, outcome: done, national_status: 10}
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
