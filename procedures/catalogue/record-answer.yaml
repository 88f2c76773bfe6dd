# yaml-language-server: $schema=../procedure.schema.json
# A part of a bundle, such as birth-bundle, that the police or the social insurance agency decides in its own system. The ward
# cannot see the agency's steps, so its desk only records the answer. The parent case says which part this is.
language: 1
procedure: record-answer
version: 2
title: Ghi nhận trả lời của cơ quan khác | Record another agency's answer
sector: Nội bộ và phối hợp | Internal work
legal:
  basis: ["Nghị định 63/2024/NĐ-CP, hiệu lực 01/7/2024", "Nghị định 301/2026/NĐ-CP, hiệu lực 01/9/2026"]
  unverified: [thời hạn từng phần của hồ sơ liên thông]
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  commune_police: Công an cấp xã | Commune police
  social_insurance: Bảo hiểm xã hội | Social insurance
documents:
  signed: Văn bản đã ký | Signed document
data:
  residence: {type: boolean, by: parent, title: Đăng ký thường trú | Registration of the residence}
  identity_card: {type: boolean, by: parent, title: Cấp thẻ căn cước | Identity card}
  insurance_card: {type: boolean, by: parent, title: Cấp thẻ bảo hiểm y tế | Health-insurance card}
  removal: {type: boolean, by: parent, title: Xóa đăng ký thường trú | Removal of the residence}
  survivor_benefit: {type: boolean, by: parent, title: Chế độ tử tuất | Survivors' benefit}
  must_verify: {type: boolean, by: parent, title: Có nội dung phải xác minh | Something must be verified}
  result_number: {type: string, title: Số văn bản | Number of the document}
open:
  title: Gửi cơ quan giải quyết | Send to the agency
  by: parent
  needs: ["residence?", "identity_card?", "insurance_card?", "removal?", "survivor_benefit?", "must_verify?"]
  choose:
    - {when: has(data.residence), to: residence}
    - {when: has(data.identity_card), to: identity_card}
    - {when: has(data.insurance_card), to: insurance_card}
    - {when: has(data.removal), to: removal}
    - {to: survivor_benefit}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: parent, to: withdrawn}
states:
  residence:
    national_status: 4
    owner: one_stop
    duty: Ghi nhận trả lời về việc đăng ký thường trú | Record the answer on the registration of the residence
    at: commune_police
    within:
      - {when: has(data.must_verify) && data.must_verify, within: 4 working days}
      - 2 working days
    transitions:
      record_result: {title: Ghi nhận kết quả | Record the result, needs: ["signed?", "result_number?"], issues: result, to: done}
      record_refusal: {title: Ghi nhận từ chối | Record a refusal, needs: [reason, "signed?", "result_number?"], issues: refusal, to: refused}
  identity_card:
    national_status: 4
    owner: one_stop
    duty: Ghi nhận trả lời về việc cấp thẻ căn cước | Record the answer on the identity card
    at: commune_police
    within: 2 working days
    transitions:
      record_result: {needs: ["signed?", "result_number?"], issues: result, to: done}
      record_refusal: {needs: [reason, "signed?", "result_number?"], issues: refusal, to: refused}
  insurance_card:
    national_status: 4
    owner: one_stop
    duty: Ghi nhận trả lời về việc cấp thẻ bảo hiểm y tế | Record the answer on the health-insurance card
    at: social_insurance
    within: 2 working days
    transitions:
      record_result: {needs: ["signed?", "result_number?"], issues: result, to: done}
      record_refusal: {needs: [reason, "signed?", "result_number?"], issues: refusal, to: refused}
  removal:
    national_status: 4
    owner: one_stop
    duty: Ghi nhận trả lời về việc xóa đăng ký thường trú | Record the answer on the removal of the residence
    at: commune_police
    within: 1 working day
    transitions:
      record_result: {needs: ["signed?", "result_number?"], issues: result, to: done}
      record_refusal: {needs: [reason, "signed?", "result_number?"], issues: refusal, to: refused}
  survivor_benefit:
    national_status: 4
    owner: one_stop
    duty: Ghi nhận trả lời về việc giải quyết chế độ tử tuất | Record the answer on the survivors' benefit
    at: social_insurance
    within: 10 working days
    transitions:
      record_result: {needs: ["signed?", "result_number?"], issues: result, to: done}
      record_refusal: {needs: [reason, "signed?", "result_number?"], issues: refusal, to: refused}
  done: {title: Đã có kết quả | Granted, outcome: done, national_status: 10}
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
